// Package mvcc implements the keyspace of an etcd v3.7 member: all keys with their revisions since the last compaction.
// It has no side effects, and is independent of clocks, disks and networks.
//
// # Data structures
//
// A [Record] is one revision of a key. It points to the previous record of the same key. The index contains the newest
// record of each key, by key and in sorted order. The log contains all records in order of revision, for watches that
// lag behind. Both share the records. A record's KeyValue is never modified, so reads return pointers to it without
// copying.
//
//	index: a -> [a@7] -> [a@3]            log:  b@2  a@3  c@4 (deleted)  b@6  a@7
//	       b -> [b@6] -> [b@2]
//	       c -> [c@4, tombstone]
//
// To read an old revision, the list of a key's records is searched, starting with the newest.
//
// Compaction at revision r visits the log up to r once. It removes the links to records that were replaced up to r,
// which the garbage collector then frees. It also removes tombstones before r from the index. As in etcd v3.7, a
// tombstone at exactly r remains, because a watch may start at r.
//
// A [Snapshot] copies one pointer per key and shares everything else. A
// compaction also affects the records of snapshots, so a store and its snapshots share the revision below which no
// reads are possible.
//
// # Files
//
//	types, request    data types, requests and responses; check: validation of requests
//	store             writes; range: reads; txn: transactions
//	index, history    the newest record of each key; all records by revision
//	compact           compaction
//	snapshot, export  the content at a revision, for followers and for files
//	hash, size        hashes for comparing members; modelled sizes
//
// Tests compare the package with a simple implementation that keeps a copy of the whole keyspace for each revision.
//
// # Rejected alternatives
//
//   - An index from keys to revisions and a table from revisions to values, as in etcd: it needs three lookups per put
//     instead of one, and twice the memory.
//   - A slice of revisions per key: it is easy to search, but every slice would have to be copied for a snapshot.
package mvcc
