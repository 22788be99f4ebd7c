// Package oracle compares the simulated etcd with a real etcd v3.7 server, which runs embedded in the test. It is a
// separate module, so that users of Fauxkube need not build etcd. It contains only tests.
//
// A test generates random requests, based on the current content. Each request is sent to a real server, to a simulated
// cluster with one member, and to one with three members. All responses are converted to etcd's types and must be
// equal, including revisions, error messages and codes. Watches run at the same time and must return the same events.
//
// Starting the real server takes longer than a hundred requests, so many tests share it. Each test starts with an empty
// keyspace without leases, compacted at the current revision. After a failure, all servers are discarded.
//
// Intentional differences are listed in differences_test.go.
package oracle
