package mvcc

// Snapshot is the content of a keyspace at a revision. It is immutable and shares its records with the keyspace.
type Snapshot struct {
	keys            frozen
	log             history
	revision        int64
	compactRevision int64
	floor           *int64
	sizeBytes       int64
}

// Snapshot returns the current content.
func (s *Store) Snapshot() *Snapshot {
	return &Snapshot{
		keys: s.keys.freeze(), log: s.log.share(), revision: s.revision, compactRevision: s.compactRevision,
		floor: s.floor, sizeBytes: s.sizeBytes,
	}
}

// Revision returns the snapshot's revision.
func (s *Snapshot) Revision() int64 { return s.revision }

// SizeBytes returns the modelled size of the database file.
func (s *Snapshot) SizeBytes() int64 { return s.sizeBytes }

// Restore returns a store with the content of a snapshot. It attaches the keys to their leases, which must have been
// restored from the same snapshot.
func Restore(from *Snapshot, leases Leases) *Store {
	s := &Store{
		keys: from.keys.thaw(), log: from.log.share(), revision: from.revision,
		compactRevision: from.compactRevision, floor: from.floor, sizeBytes: from.sizeBytes, leases: leases,
	}
	if leases == nil {
		return s
	}
	for _, r := range from.keys {
		if r.Lease != 0 {
			leases.Attach(r.Lease, r.Key)
		}
	}
	return s
}

// Clone returns a copy that shares only keys and values. It is used when a snapshot is sent to another member, because
// each member has its own records.
func (s *Snapshot) Clone() *Snapshot {
	floor := max(s.compactRevision, *s.floor) // The copies also lack the records that have been compacted.
	copied := make(map[*Record]*Record, len(s.log.records))
	newest := make([]*Record, 0, len(s.keys))
	s.keys.each(func(r *Record) { newest = append(newest, cloneList(r, copied)) })
	c := &Snapshot{
		keys: newest, revision: s.revision, compactRevision: s.compactRevision, floor: &floor, sizeBytes: s.sizeBytes,
	}
	c.log.records = make([]*Record, len(s.log.records))
	for i, r := range s.log.records {
		c.log.records[i] = cloneList(r, copied)
	}
	return c
}

func cloneList(r *Record, copied map[*Record]*Record) *Record {
	if r == nil {
		return nil
	}
	if c := copied[r]; c != nil {
		return c
	}
	c := new(Record)
	*c = *r
	copied[r] = c
	c.previous = cloneList(r.previous, copied)
	return c
}

// Bump returns a snapshot with the same content at a higher revision. All earlier revisions are compacted.
func (s *Snapshot) Bump(revisions int64) *Snapshot {
	store := Restore(s.Clone(), nil)
	store.revision += revisions
	if _, _, err := store.Compact(store.revision); err != nil {
		panic("mvcc: a revision that nobody has seen was compacted: " + err.Error())
	}
	return store.Snapshot()
}
