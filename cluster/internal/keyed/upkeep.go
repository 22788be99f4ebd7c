package keyed

// Upkeep decides whether an index is worth keeping up to date. Many are read when a cluster starts, and then not for a long time. Once an
// index has had more changes without a read than it had elements, it is dropped, and the next read builds it again. That costs at most a
// constant for each of those changes.
type Upkeep struct{ changesLeft int }

// leastChanges keeps small indices from being built again and again.
const leastChanges = 64

// Read records that an index of so many elements is read.
func (u *Upkeep) Read(elements int) { u.changesLeft = elements + leastChanges }

// Change records a change, and reports whether the index should be kept.
func (u *Upkeep) Change() bool {
	u.changesLeft--
	return u.changesLeft >= 0
}
