package volumes

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

// Mount is a volume in a container.
type Mount struct {
	// Path is absolute and clean. SubPath is the part of the volume that appears there.
	Path, SubPath string
	// Volume is nil if the kubelet writes the files.
	Volume *Volume
	Space  turns.VolumeSpace
}

// inVolume returns the path in the volume for one of the container that is within the mount.
func (m *Mount) inVolume(name string) string {
	rest, _ := below(name, m.Path)
	return path.Join("/", m.SubPath, rest)
}

// below returns the rest of a path that is a folder or lies in it.
func below(name, folder string) (rest string, ok bool) {
	return strings.CutPrefix(name+"/", strings.TrimSuffix(folder, "/")+"/")
}

// writeBackPeriod is vm.dirty_writeback_centisecs.
const writeBackPeriod = 5 * time.Second

// Session is the use of volumes by one process. The zero value has no mounts.
type Session struct {
	mounts []Mount
	// writable are the mounts with a Volume. See turns.FileID.
	writable []*Mount
	clock    func() sim.Time
	// discards says that the process leaves the volumes as they are.
	discards bool
	began    time.Time
	// described has what the process has got from described containers, by the container's paths.
	described map[string]string

	// layer is the folder of the host that stands for "/". It is empty unless the session is open.
	layer string
	// root stands for "/". It is nil unless the session is open and has a writable mount.
	root    *os.Root
	journal *os.File
	events  *bufio.Reader
	// consumed estimates how many bytes of the journal have been read.
	consumed int
	inodes   map[turns.FileID]*inode
	mapped   map[*inode]bool
	// syncs finish the requests that the disk has not answered yet.
	syncs map[uint64]func()
	// opened has the sequence number that each volume had when its files were written.
	opened map[*Volume]uint64
	// ran is the time of the last turn.
	ran, wroteBack sim.Time
}

// NewSession returns a session for the mounts of a container.
func NewSession(mounts []Mount, clock func() sim.Time) *Session {
	s := &Session{
		mounts: mounts, clock: clock, described: map[string]string{}, opened: map[*Volume]uint64{},
		inodes: map[turns.FileID]*inode{}, mapped: map[*inode]bool{}, syncs: map[uint64]func(){},
	}
	for i := range mounts {
		if mounts[i].Volume != nil {
			s.writable = append(s.writable, &mounts[i])
		}
	}
	return s
}

// Second returns a session for a second process, which finds the same files and whose changes are discarded. s may be nil.
func (s *Session) Second() *Session {
	if s == nil {
		return nil
	}
	second := NewSession(s.mounts, s.clock)
	second.discards = true
	return second
}

// innermost returns the mount that a path of the container is in, or nil.
func (s *Session) innermost(name string) (found *Mount) {
	for i := range s.mounts {
		if _, inside := below(name, s.mounts[i].Path); inside && (found == nil || len(s.mounts[i].Path) > len(found.Path)) {
			found = &s.mounts[i]
		}
	}
	return found
}

// walk visits what the container sees of a mount, by the container's paths.
func (s *Session) walk(m *Mount, visit func(name string, n *inode)) {
	m.Volume.root.walk("/", func(inVolume string, n *inode) {
		rest, inside := below(inVolume, m.inVolume(m.Path))
		if name := path.Join(m.Path, rest); inside && s.innermost(name) == m {
			visit(name, n)
		}
	})
}

// BeforeTurn returns the turn without the inputs that the session has carried out itself.
func (s *Session) BeforeTurn(t *turns.Turn) *turns.Turn {
	if t.Last { // What the process writes in that turn is no part of the run.
		s.End()
	}
	if s.root == nil {
		return t
	}
	now := s.clock()
	if !s.discards && now.Sub(s.wroteBack) >= writeBackPeriod {
		s.wroteBack = now
		s.compareMapped(nil)
		for _, m := range s.writable {
			m.Volume.writeBack(now)
		}
	}
	s.ran = now
	return s.takeDescribed(t)
}

// AfterTurn applies what the process has done to the volumes.
func (s *Session) AfterTurn() {
	if s.root == nil {
		return
	}
	if err := s.readJournal(); err != nil {
		for _, m := range s.writable {
			m.Volume.lost = fmt.Errorf("the changes of a program could not be read: %w", err)
		}
	}
}

func (s *Session) readJournal() error {
	const maxJournalBytes, bytesOfEvent = 1 << 20, 32
	var late []*turns.FileEvent
	e, err := turns.ReadFileEvent(s.events)
	for ; err == nil; e, err = turns.ReadFileEvent(s.events) {
		s.consumed += bytesOfEvent + len(e.Data)
		switch {
		case s.discards:
		case s.syncsMapped(e):
			late = append(late, e) // The real file has all changes of the turn.
		default:
			s.apply(e)
		}
	}
	for _, e := range late {
		s.compareMapped(s.inodes[e.File])
		s.apply(e)
	}
	if !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) { // The process may have been killed during a write.
		return err
	}
	if s.consumed < maxJournalBytes {
		return nil
	}
	s.consumed = 0
	_, err = s.journal.Seek(0, io.SeekStart)
	return errors.Join(err, s.journal.Truncate(0))
}

func (s *Session) syncsMapped(e *turns.FileEvent) bool {
	isSync := e.Kind == turns.FileSyncing || e.Kind == turns.AllSynced
	return isSync && len(s.mapped) > 0 && (e.File.Inode == 0 || s.mapped[s.inodes[e.File]])
}

// FinishSync is called when the disk has answered a request.
func (s *Session) FinishSync(request uint64, durable bool) {
	if finish := s.syncs[request]; finish != nil && durable {
		finish()
	}
	delete(s.syncs, request)
}

// End takes the last changes of the process, which must be between two turns or have ended. It may be called more than once.
func (s *Session) End() {
	if s.layer = ""; s.root == nil {
		return
	}
	s.AfterTurn()
	s.compareMapped(nil)
	for _, m := range s.writable {
		m.Volume.sessions = slices.DeleteFunc(m.Volume.sessions, func(other *Session) bool { return other == s })
	}
	_ = s.journal.Close() // It was only read.
	_ = s.root.Close()
	*s = Session{}
}
