// Package wal implements the write-ahead log of an etcd member on a simulated disk. It contains the data that raft must
// not lose: entries, votes and terms, and the snapshots on which they are based.
//
// A log consists of segment files. Records are appended to the last segment and become durable with Sync. Entries must
// not be acknowledged and votes not sent before that. After a snapshot, a new segment is created and the old ones are
// deleted.
//
// # Recovery
//
// A crash may lose, keep or tear any combination of the records that were not synced. After the last valid record there
// may therefore be invalid records, and even valid ones that follow a lost one. Recovery removes this torn tail,
// because none of its records was acknowledged. An invalid record in any segment except the last one is an error. A
// record with wrong content is always an error, because a crash does not cause this.
//
// A failed sync and a later power loss leave a hole before records that were acknowledged. Like etcd, recovery cannot
// tell that from a torn tail: the log ends at the hole, and the member starts without the rest (etcd
// server/storage/wal: decodeRecord, ReadAll).
package wal
