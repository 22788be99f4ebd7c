// Package runtests has the tests of whole runs. A file whose name begins with that of a package, such as session_, tests that package.
// They share one test program, because each program that contains a cluster takes seconds to link.
//
// The files origins_*_test.go are in package runtests, and the others in runtests_test, because their fixtures have the same names.
//
// # Keep the tests fast
//
//   - Keep at most 40 test programs that contain package cluster. If a package's tests need only exported names, put them here or in its
//     parent's folder, and begin the files' names with the package's, as in cluster/rest_front_test.go. cmd/internal/changed lists the
//     packages whose tests are elsewhere.
//   - Use the smallest cluster that shows the point, such as one API server, one etcd member and two nodes.
//   - Go compiles the methods of a generic type again in each package that can reach it, even through private fields. Keep a large generic
//     type out of the fields and signatures of widely used types. client.KeyQueue shows how.
//   - make test-times prints the processor time for compiling, linking and running each package.
package runtests
