package runtime

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/sim/host"
)

// Defaults for images that the scenario does not describe.
const (
	DefaultImageBytes = 100 << 20       // 100 MiB
	DefaultStartup    = time.Second     // from the start request to a running process
	DefaultStopAfter  = time.Second     // from SIGTERM to the exit
	DefaultRunFor     = time.Second     // if the pod waits for the container to terminate; see Container.ToCompletion
	layerShare        = "default layer" // name of the only layer of images without Layers
)

// Layer is a layer of an image. Images share layers with the same digest, which are downloaded only once.
type Layer struct {
	Digest string
	Bytes  int64
}

// Image defines the behaviour of containers that use an image. Zero values mean the defaults.
type Image struct {
	Bytes  int64   // size if Layers is empty; 0 means 100 MiB
	Layers []Layer // instead of Bytes

	Startup   time.Duration // time to start; 0 means 1 s, and negative values mean none
	ReadyIn   time.Duration // all probes fail until this long after the start
	StopAfter time.Duration // time from SIGTERM to the exit; 0 means 1 s, and negative values mean none

	RunFor        time.Duration // time after which the process exits by itself; 0 means never, or DefaultRunFor if the pod waits for it; negative values mean never
	ExitCode      int32         // exit code after RunFor
	TermExitCode  int32         // exit code after SIGTERM: 0, or 143 for a process without a signal handler. 0 is 143 if the pod waits for the process to finish
	Crashes       int32         // only this number of attempts exit after RunFor; 0 means all
	IgnoreSIGTERM bool          // the process exits only after SIGKILL
	OOMKilled     bool          // the exit after RunFor is an out-of-memory kill (exit code 137)

	// Work is a start or a run that takes CPU time. It comes on top of CPU, and a start also takes at least ReadyIn.
	Work Work

	// What a container uses, by the time since its start; nil means the defaults in usage.go.
	CPU           Course // thousandths of a core; each amount applies until the next point
	Memory        Course // bytes
	WritableLayer Course // bytes
	Logs          Course // bytes
	Files         Course // in the writable layer
	Processes     Course

	// Volumes are bytes that a container writes to volumes, by the paths at which they are mounted.
	Volumes map[string]Course

	// Writes are lines that each start appends to files, by absolute path. $HOSTNAME is the pod's name.
	Writes map[string]string

	// Exec and HTTP are the answers to calls of built programs. The first that matches is given.
	Exec []ExecAnswer
	HTTP []HTTPAnswer

	// PostStart and PreStop define lifecycle hooks that run a command or send a request.
	PostStart, PreStop Hook

	FailLiveness  bool   // liveness probes fail
	FailReadiness bool   // readiness probes fail
	FailStartup   bool   // startup probes fail
	PullError     string // if set, pulls fail with this error
	StartError    string // if set, starting a container fails with this error

	// FailFor says for each Probe how long after the start it fails. Unlike ReadyIn, it affects nothing else.
	FailFor [3]time.Duration

	PullDelay time.Duration // what a pull takes longer than the registry's bandwidth explains
	// Idle is for a program that does nothing until it is stopped: it answers no probe, accepts no connection and never exits by itself.
	Idle bool

	// Observed says that a dump of a real cluster, not the scenario, is the source. A plain command is then more specific.
	Observed bool
	// Seen has what the dump shows of each workload. It does not apply to other workloads with the same image.
	Seen map[Workload]Seen
	// ByCommand says that the container's command has decided when it ends: see Catalogue.Behaviour.
	ByCommand bool

	// Program starts the image's program, where its work is simulated, in a process of its own; nil for other images.
	Program func(p *host.Process, container *Server) Program
	// Drains says that the program stops listening at SIGTERM, and that StopAfter counts from its last answer.
	Drains bool
}

// Hook defines what a lifecycle hook does. In an Image, zero values leave it to the hook's command.
type Hook struct {
	Takes    time.Duration
	ExitCode int32 // of a command; the kubelet only checks that a request is answered
}

// Settles returns the time since a container's start after which it uses what it will always use.
func (i *Image) Settles() time.Duration {
	last := max(i.CPU.Settles(), i.Memory.Settles(), i.WritableLayer.Settles(), i.Logs.Settles(), i.Files.Settles(), i.Processes.Settles())
	for _, c := range i.Volumes { //sim:unordered a maximum
		last = max(last, c.Settles())
	}
	return last
}

// DescribesEnd reports whether something is known of when or how the containers end.
func (i *Image) DescribesEnd() bool {
	return i.RunFor != 0 || i.Work.Run > 0 || i.ExitCode != 0 || i.Program != nil || i.Idle || i.Observed
}

// fails reports whether probes of a kind never succeed.
func (i *Image) fails(probe Probe) bool {
	switch probe {
	case Liveness:
		return i.FailLiveness
	case Startup:
		return i.FailStartup
	}
	return i.FailReadiness
}

func (i *Image) size() int64 {
	if len(i.Layers) == 0 {
		if i.Bytes == 0 {
			return DefaultImageBytes
		}
		return i.Bytes
	}
	var sum int64
	for _, l := range i.Layers {
		sum += l.Bytes
	}
	return sum
}

// orDefault returns the default for 0, and 0 for negative values.
func orDefault(d, def time.Duration) time.Duration {
	switch {
	case d == 0:
		return def
	case d < 0:
		return 0
	}
	return d
}

// Catalogue represents the image registry of a simulation. It contains the images that the scenario describes, and
// returns defaults for all others. All nodes of a simulation share it.
type Catalogue struct {
	images map[string]*Image
	used   map[string]*Use
	// references has the results of Reference, which hashes the name.
	references map[string]string
	// applications is nil in runs without traffic.
	applications Applications
	// findMain is nil unless real controllers are registered. mains has its results.
	findMain func(image string) func(*host.Process, *Server) Program
	mains    map[string]*Image
	unslowed unslowed
}

// Use describes the use of an image during a run, for the report.
type Use struct {
	Image     string
	Described bool // whether the scenario describes the image; otherwise the defaults were used
	// Application means that the scenario describes an application in containers of the image.
	Application bool
	Pulls       int
	Starts      int
	// Exits counts the containers that exited after DefaultRunFor, because nothing says how long they run.
	Exits int
	// AssumedUsage means that a decision depended on what the containers use, and nothing says how much that is.
	AssumedUsage   bool
	requestsUseCPU bool
	measured       bool // whether the CPU and memory of some containers were measured
	// AssumedHook means that a lifecycle hook has run that is neither plain commands nor described.
	AssumedHook bool
	// applied are the parts of the description that apply to a container: "preStop", "postStart", and the paths of volumes.
	applied map[string]bool
	// AssumedPort is a port at which containers were assumed to listen, because their pods declare none; 0 if there was no request.
	AssumedPort int32
}

// NewCatalogue returns a catalogue with the given images by name. A name without a tag applies to all tags.
func NewCatalogue(images map[string]Image) *Catalogue {
	c := &Catalogue{images: make(map[string]*Image, len(images)), used: map[string]*Use{}, references: map[string]string{}}
	for name, image := range images { //sim:unordered builds another map
		c.images[Plain(name)] = &image
	}
	return c
}

// Reference is the function Reference with a memory.
func (c *Catalogue) Reference(name string) string {
	reference, known := c.references[name]
	if !known {
		reference = Reference(name)
		c.references[name] = reference
	}
	return reference
}

var defaultImage = &Image{}

// Lookup returns the behaviour of an image, and whether the scenario describes it. It looks for the full name first,
// and then for the name without tag and digest.
func (c *Catalogue) Lookup(name string) (*Image, bool) {
	if c.findMain != nil {
		if i := c.withMain(name); i != nil {
			return i, true
		}
	}
	return c.described(name)
}

func (c *Catalogue) described(name string) (*Image, bool) {
	name = Plain(name)
	if i, ok := c.images[name]; ok {
		return i, true
	}
	if i, ok := c.images[Repository(name)]; ok {
		return i, true
	}
	return defaultImage, false
}

func (c *Catalogue) use(name string) *Use {
	u := c.used[name]
	if u == nil {
		_, described := c.Lookup(name)
		u = &Use{Image: name, Described: described}
		c.used[name] = u
	}
	return u
}

// Uses returns all images that were pulled or started, sorted by name.
func (c *Catalogue) Uses() []Use {
	out := make([]Use, 0, len(c.used))
	for _, name := range slices.Sorted(maps.Keys(c.used)) {
		out = append(out, *c.used[name])
	}
	return out
}

// Unused returns the names of described images that were never used, in sorted order.
func (c *Catalogue) Unused() []string {
	unused := maps.Clone(c.images)
	for name := range c.used { //sim:unordered removes from a set
		name = Plain(name)
		if _, exact := c.images[name]; exact {
			delete(unused, name)
		} else {
			delete(unused, Repository(name))
		}
	}
	return slices.Sorted(maps.Keys(unused))
}

// Plain returns an image name without what Docker Hub's names may begin with: docker.io/library/web:1 is web:1.
func Plain(name string) string {
	if rest, ok := strings.CutPrefix(name, "docker.io/"); ok {
		return strings.TrimPrefix(rest, "library/")
	}
	return name
}

// Repository returns an image name without tag and digest.
func Repository(name string) string {
	name, _, _ = strings.Cut(name, "@")
	if colon := strings.LastIndexByte(name, ':'); colon > strings.LastIndexByte(name, '/') {
		return name[:colon]
	}
	return name
}

// WithDefaultTag adds the tag latest to a name without tag and digest, as the kubelet does.
func WithDefaultTag(name string) string {
	if name == Repository(name) {
		return name + ":latest"
	}
	return name
}

// Canonical returns the image name that containerd reports, with registry and tag: "nginx" becomes
// "docker.io/library/nginx:latest".
func Canonical(name string) string {
	name = WithDefaultTag(name)
	first, rest, slash := strings.Cut(name, "/")
	switch {
	case !slash:
		return "docker.io/library/" + name
	case !strings.ContainsAny(first, ".:") && first != "localhost":
		return "docker.io/" + first + "/" + rest
	}
	return name
}

// Digest returns the digest of an image. It is derived from the name.
func Digest(name string) string {
	if _, digest, ok := strings.Cut(name, "@"); ok {
		return digest
	}
	sum := sha256.Sum256([]byte(Canonical(name)))
	return "sha256:" + hex.EncodeToString(sum[:])
}

// Reference returns an image name with its digest, as in containerStatuses[].imageID.
func Reference(name string) string {
	return Repository(Canonical(name)) + "@" + Digest(name)
}
