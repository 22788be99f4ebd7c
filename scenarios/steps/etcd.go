package steps

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/etcd/backup"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/sim"
)

// Etcd is a step that saves a backup of the store, or restores one. Exactly one of snapshotSave and restore is given.
type Etcd struct {
	SnapshotSave string `json:"snapshotSave,omitempty" jsonschema_description:"Save a snapshot of etcd to this file. The path is relative to the scenario's folder, and must be below the current folder."`
	Restore      string `json:"restore,omitempty" jsonschema_description:"Restore etcd from this snapshot: stop the control plane, replace the data of every member, and start the control plane again."`
	BumpRevision int    `json:"bumpRevision,omitempty" jsonschema:"minimum=1,maximum=1000000000000000" jsonschema_description:"With restore: add this number, such as 1000000000, to the revision and compact the history, so that clients do not mistake old revisions for new ones."`
}

// Field implements format.Action.
func (Etcd) Field() string { return "etcd" }

// Description implements format.Action.
func (Etcd) Description() string { return "Save or restore a snapshot of etcd." }

// ActsOnStore implements format.StoreAction.
func (Etcd) ActsOnStore() {}

// Validate implements format.Action.
func (e Etcd) Validate(report func(field, format string, args ...any)) {
	switch {
	case (e.SnapshotSave == "") == (e.Restore == ""):
		report("", "want a file under exactly one of snapshotSave and restore")
	case e.BumpRevision != 0 && e.Restore == "":
		report("bumpRevision", "only valid with restore")
	}
}

func (e Etcd) prepare(p *Preparation, s *Planned) (Operation, error) {
	if e.Restore != "" {
		backup, err := e.backup(p)
		if err != nil {
			return nil, p.Problem(s.Line, s.Field+".etcd.restore", err)
		}
		return restore{e, backup}, nil
	}
	if err := folders.CheckWriteFor(p.Scenario, e.SnapshotSave); err != nil {
		return nil, p.Problem(s.Line, s.Field+".etcd.snapshotSave", err)
	}
	return save(e.SnapshotSave), nil
}

// backup reads the file to restore, nil if an earlier step of the run writes it.
func (e Etcd) backup(p *Preparation) (*backup.Backup, error) {
	if p.Scenario.Spec.Store != nil {
		return nil, errors.New("cannot be used with spec.store: writes acknowledged after the backup would be lost")
	}
	for _, earlier := range p.Steps {
		if earlier.Operation == save(e.Restore) {
			return nil, nil
		}
	}
	data, err := p.ReadBinary(e.Restore)
	if err != nil {
		return nil, err
	}
	return readBackup(e.Restore, data)
}

func readBackup(path string, data []byte) (*backup.Backup, error) {
	b, err := cluster.ReadBackup(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return b, nil
}

// save writes a backup to the file that it names.
type save string

func (path save) String() string { return "save a snapshot of the store to " + string(path) }

func (save) Disturbs() bool { return false }

func (path save) Perform(r Run, t *sim.Task, _ *Step) (string, error) {
	b, err := r.Cluster().SaveStore(t)
	if err != nil {
		return "", err
	}
	var file bytes.Buffer
	if err := cluster.WriteBackup(&file, b); err != nil {
		return "", err
	}
	if !r.Work().WritesNothing {
		err = folders.WriteFor(r.Work().plan.Scenario, string(path), file.Bytes())
	}
	if err != nil {
		return "", fmt.Errorf("%s cannot be written: %w", string(path), err)
	}
	r.Work().saved[string(path)] = file.Bytes()
	return fmt.Sprintf("revision %d, %d keys, %d bytes", b.Revision(), len(b.Keys.Living()), file.Len()), nil
}

// restore replaces the store's content by a backup.
type restore struct {
	Etcd
	// backup is nil if an earlier step of the run writes it.
	backup *backup.Backup
}

func (e restore) String() string {
	text := "restore the store from " + e.Restore
	if e.BumpRevision > 0 {
		text += fmt.Sprintf(", %d revisions later", e.BumpRevision)
	}
	return text
}

func (restore) Disturbs() bool { return true }

func (e restore) Perform(r Run, t *sim.Task, _ *Step) (string, error) {
	b := e.backup
	if saved, ok := r.Work().saved[e.Restore]; ok {
		var err error
		if b, err = readBackup(e.Restore, saved); err != nil {
			return "", err
		}
	}
	if b == nil {
		return "", fmt.Errorf("%s has not been written yet", e.Restore)
	}
	if bump := int64(e.BumpRevision); bump > 0 {
		b = b.Bump(bump)
	}
	before := r.Cluster().Store().Revision()
	if err := r.Cluster().RestoreStore(t, b); err != nil {
		return "", err
	}
	return fmt.Sprintf("revision %d in place of %d", b.Revision(), before), nil
}

// IsRestore reports whether a step restores etcd. Watches then wait for the revision that they had reached, which renewals have raised.
func IsRestore(s *Planned) bool {
	e, _ := s.Do.(Etcd)
	return e.Restore != ""
}
