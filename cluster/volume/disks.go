package volume

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

var cloudWait = sim.AssumedWait("the cloud's work on a disk", "")

// Disks are all disks that a CSI driver manages. They exist outside of the cluster: no crash of a machine harms them.
type Disks struct {
	// AssumesAttributes takes a missing VolumeAttributesClass to exist. It is for clusters from dumps, which leave out that kind.
	AssumesAttributes bool

	// Driver is the driver's name.
	Driver string
	// WithoutAttach means that volumes are mounted without being attached first, as network file systems are.
	WithoutAttach bool
	// Reach says where new disks can be used.
	Reach  Reach
	byName map[string]*Disk
	byID   map[string]*Disk
	faults []*Fault
	// adoptedShared means that an existing cluster has a volume of this driver for several nodes.
	adoptedShared bool
}

// Reach is the set of nodes that can use a disk.
type Reach uint8

// Values of Reach.
const (
	// InZone are the nodes in the zone of the one for which the disk was created.
	InZone Reach = iota
	// OnNode is that node alone.
	OnNode
	// Everywhere are all nodes. It is for storage on the network, and for clusters without zones.
	Everywhere
)

// Disk is one of them.
type Disk struct {
	// ID is the handle by which a PersistentVolume refers to the disk.
	ID    string
	Bytes int64
	Zone  string
	// Nodes are those to which the disk is attached: at most one, unless it is Shared.
	Nodes  []string
	Shared bool
	// Files are the contents of the files on the disk, by path.
	Files map[string]string
}

// NewDisks returns a driver without disks.
func NewDisks(driver string) *Disks {
	t := TraitsOf(driver)
	return &Disks{Driver: driver, WithoutAttach: t.WithoutAttach, Reach: t.Reach, byName: map[string]*Disk{}, byID: map[string]*Disk{}}
}

// How long the cloud takes for a call. Assumed, after what AWS EBS and Google Persistent Disk take: a few seconds, sometimes
// several times that.
var (
	createTime = sim.LogNormal(2*time.Second, 8*time.Second)
	deleteTime = sim.LogNormal(time.Second, 4*time.Second)
	attachTime = sim.LogNormal(3*time.Second, 15*time.Second)
	detachTime = sim.LogNormal(4*time.Second, 20*time.Second)
	expandTime = sim.LogNormal(2*time.Second, 10*time.Second)
)

// idPrefix begins the IDs of the disks that Create makes.
const idPrefix = "disk-"

// gibibyte is the unit in which disks are sold.
const gibibyte = 1 << 30

// Create creates a disk of at least the given size in a zone. A second call with the same name returns the same disk, so that a
// provisioner that was restarted can call again.
func (d *Disks) Create(t *sim.Task, p *host.Process, name string, bytes int64, zone string) (*Disk, error) {
	wait(t, p, "create", name, createTime)
	disk := d.byName[name]
	if disk == nil {
		disk = &Disk{ID: fmt.Sprintf(idPrefix+"%016x", sim.HashString(d.Driver+name)), Files: map[string]string{}, Bytes: whole(bytes), Zone: zone}
		d.byName[name], d.byID[disk.ID] = disk, disk
	}
	if disk.Bytes < bytes {
		return nil, fmt.Errorf("rpc error: code = AlreadyExists desc = disk %s exists with %d bytes", name, disk.Bytes)
	}
	return disk, nil
}

// Adopt adds a disk that was created before the simulation began. It has no files.
func (d *Disks) Adopt(disk Disk) {
	disk.Nodes, disk.Files = slices.Clone(disk.Nodes), map[string]string{}
	d.byID[disk.ID], d.adoptedShared = &disk, d.adoptedShared || disk.Shared
}

// Clone returns a copy with its own disks, and without faults.
func (d *Disks) Clone() *Disks {
	c := *d
	c.byName, c.byID, c.faults = map[string]*Disk{}, map[string]*Disk{}, nil
	for id, original := range d.byID { //sim:unordered fills a map
		disk := *original
		disk.Nodes = slices.Clone(disk.Nodes)
		disk.Files = maps.Clone(disk.Files)
		c.byID[id] = &disk
	}
	for name, original := range d.byName { //sim:unordered fills a map
		c.byName[name] = c.byID[original.ID]
	}
	return &c
}

// find returns a disk, or nil. A disk of a cloud's driver that was not created in the simulation is assumed to exist, and to be empty.
func (d *Disks) find(id string) *Disk {
	if d.byID[id] == nil && id != "" && d.Driver != DefaultDriver && !strings.HasPrefix(id, idPrefix) {
		d.byID[id] = &Disk{ID: id, Files: map[string]string{}}
	}
	return d.byID[id]
}

// Delete deletes a disk; one that is gone already is no error.
func (d *Disks) Delete(t *sim.Task, p *host.Process, name, id string) error {
	wait(t, p, "delete", id, deleteTime)
	delete(d.byName, name)
	delete(d.byID, id)
	return nil
}

// Attach attaches a disk to a node and returns its device there. A disk that another node has is refused, unless shared is set.
func (d *Disks) Attach(t *sim.Task, p *host.Process, id, node string, shared bool) (device string, err error) {
	wait(t, p, "attach", id, attachTime)
	if err := d.disturb(t, node, func(f *Fault) Trouble { return f.Attach }); err != nil {
		return "", err
	}
	disk := d.find(id)
	switch {
	case disk == nil:
		return "", fmt.Errorf("rpc error: code = NotFound desc = disk %s does not exist", id)
	case slices.Contains(disk.Nodes, node):
	case len(disk.Nodes) > 0 && !shared && !disk.Shared:
		if !TraitsOf(d.Driver).Known {
			return "", fmt.Errorf("disk %s is attached to node %s: %s", id, disk.Nodes[0], d.unknownSharing())
		}
		return "", fmt.Errorf("rpc error: code = FailedPrecondition desc = disk %s is attached to node %s", id, disk.Nodes[0])
	default:
		disk.Nodes = append(disk.Nodes, node)
	}
	return "/dev/disk/by-id/" + id, nil
}

// Detach detaches a disk from a node; one that is not attached there is no error.
func (d *Disks) Detach(t *sim.Task, p *host.Process, id, node string) error {
	wait(t, p, "detach", id, detachTime)
	if err := d.disturb(t, node, func(f *Fault) Trouble { return f.Detach }); err != nil {
		return err
	}
	if disk := d.byID[id]; disk != nil {
		disk.Nodes = slices.DeleteFunc(disk.Nodes, func(n string) bool { return n == node })
	}
	return nil
}

// Expand makes a disk at least as large as the given size, and returns the new size. It never shrinks.
func (d *Disks) Expand(t *sim.Task, p *host.Process, id string, bytes int64) (int64, error) {
	wait(t, p, "expand", id, expandTime)
	disk := d.find(id)
	if disk == nil {
		return 0, fmt.Errorf("rpc error: code = NotFound desc = disk %s does not exist", id)
	}
	disk.Bytes = max(disk.Bytes, whole(bytes))
	return disk.Bytes, nil
}

// whole rounds a size up to whole gibibytes.
func whole(bytes int64) int64 { return (max(bytes, 1) + gibibyte - 1) / gibibyte * gibibyte }

// Append writes a line to the end of a file on a disk.
func (d *Disks) Append(id, path, line string) {
	if disk := d.find(id); disk != nil {
		disk.Files[path] += line + "\n"
	}
}

// Read returns the content of a file on a disk, and whether there is such a file.
func (d *Disks) Read(id, path string) (string, bool) {
	disk := d.byID[id]
	if disk == nil {
		return "", false
	}
	content, ok := disk.Files[path]
	return content, ok
}

// FilesOf returns the contents of a disk's files by their paths, or nil if there is no such disk. The caller must not change them.
func (d *Disks) FilesOf(id string) map[string]string {
	if disk := d.byID[id]; disk != nil {
		return disk.Files
	}
	return nil
}

// wait lets the time of a call pass. The name and the ID of a provisioned disk follow from the UID of its claim.
func wait(t *sim.Task, p *host.Process, call, disk string, d sim.Distribution) {
	t.For(cloudWait).Sleep(p.DrawNext(sim.NewKey("csi").Text(call).Text(disk)).Duration(d))
}
