// Package show prints API objects as "kubectl get" and "kubectl describe" of v1.36 do.
//
// What it prints comes from a Reader: an API server that a client asks, or a Snapshot of what the store or a server's cache
// holds at one moment. The columns of tables are part of each kind's description in package api; what describe prints of a
// kind is in the file describe_KIND.go, or follows from the object's fields where there is none. Tests in cluster/oracle
// compare both with upstream's code.
package show
