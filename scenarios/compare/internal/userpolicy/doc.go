// Package userpolicy turns a CEL expression, or a program in any language, into a scheduler plugin.
//
// An Expression gives a number, and the highest wins. If it reads the node, it is a score. Otherwise it is a key by which package jobqueue
// orders jobs. A comparison of two jobs was rejected for this, because it need not be a consistent order.
//
// A Program is a discipline of package jobqueue. In each round it gets the jobs and nodes that have changed, and answers with the jobs to
// start (protocol.go). Only the Launcher of a run starts its process, so loading a configuration never does.
//
// Whatever goes wrong during a run ends it through framework.Handle.Fail.
package userpolicy
