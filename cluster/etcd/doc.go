// Package etcd simulates etcd v3.7. Its members replicate a log with raft, and provide keys, leases and watches. They
// run on simulated machines, disks and networks. In a simulated cluster, the API servers are the only clients;
// workloads and tests can also use etcd directly.
//
// # Writes
//
// A member decodes a client's request, which takes CPU time, and stores it as a [Command]. At the end of the instant,
// or when the disk has completed the previous round, the leader proposes all waiting commands to raft together. A
// follower forwards its commands to the leader. Then a round of raft begins:
//
//	handle   process changes of the leader, queue committed entries for application; a leader sends its messages now
//	save     write entries and votes to the log (package wal), with one sync per round
//	         ... the local disk and the followers work in parallel ...
//	finish   a follower sends the messages that had to wait for its disk; the round ends
//	apply    apply committed entries in order, concurrently with the next round; send responses
//
// An acknowledged write is therefore durable on a majority of the members, and applied on the member that responds.
// Throughput depends on the number of writes that share a sync. Latency depends on the duration of a sync and the
// network's round-trip time.
//
// For a linearizable read, the member asks the leader for its commit index, which the leader confirms with a round of
// heartbeats. All reads that arrive before this round share it. A serializable read returns the member's local data.
//
// # Files
//
//	member      a process: the rounds of raft, roles, shutdown
//	clock       elections and heartbeats, with reproducible timeouts
//	command     the content of raft entries; seal: how they refer to it
//	propose     requests that must be committed
//	apply       application of committed entries
//	read        linearizable reads
//	peers       raft's messages on the network
//	quiet       acknowledgements that can be omitted
//	heartbeat   heartbeats that a follower answers without raft
//	steady      heartbeats that can be omitted
//	recover     start from existing data; bootstrap: start with an empty disk
//	snapshot    snapshots: on disk, and for followers that are too far behind
//	membership  membership changes
//	handover    transfer of leadership, on request and at shutdown
//	leases      renewal and expiry of leases
//	watches     watch streams, progress notifications, the requirement of a leader
//	compaction  manual and automatic compaction
//	alarms      the quota, and the restrictions while an alarm is active
//	backend     the cost of the database file
//	maintenance status, hashes, snapshots for clients, defragmentation
//	service     the server for clients; client and client_watch: the clients
//	canonical   checks that all members agree on a common history; lineage and completeness: the same for their logs
//	mvcc, wal, lease, watch   sub-packages that are independent of raft
//
// # Data is passed by reference
//
// Nothing is serialised. The data of a raft entry is a slice of eight bytes that points to the command; raft does not
// read it, and where raft copies it, the member puts the original back. Members share raft's entries, so an entry must
// not be changed. Sizes are modelled. As in etcd, requests above the limit are rejected, and append messages are
// limited to 512 KiB. Members share values, but each has its own records. Differences between members are therefore
// possible, and are detected.
//
// # Differences from etcd
//
// A follower does not acknowledge an append message that only contains a new commit index. This only reduces the number
// of messages. The database file is modelled as writes and syncs in addition to the log. Recovery uses the log and the
// member's own snapshots, which it takes every 10,000 entries. There is no authentication. Error messages are those of
// etcd.
//
// # Rejected alternatives
//
//   - Asynchronous storage writes of raft: etcd v3.7 does not use them, and they would change the latency.
//   - A table from entry IDs to commands: it would be necessary to know when no member needs an ID any more.
//   - raft's own election timeout: its jitter comes from crypto/rand.
package etcd
