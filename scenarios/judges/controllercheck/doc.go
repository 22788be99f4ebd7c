// Package controllercheck has the checks of real controllers that need no expectation.
//
// A controller at rest stops writing (rest.go). [Rest] follows the changes of the store after the last step, keeps the run from ending
// while a controller makes some, and names the objects that it never leaves alone.
//
// Faults do not change the state in which a controller leaves the cluster. [Writes] learns what the controllers are responsible for, and
// makes the [State] at the end of a run (state.go). The states of several runs without faults make a [Reference], which leaves out
// whatever differs between them (reference.go). [Stated] is the part of a reference that a scenario file contains (stated.go).
//
// Faults do not make a controller delete what it otherwise keeps, even if it creates that again. A [History] says what runs without
// faults delete (history.go).
//
// The first two checks see an object as values by path (fields.go), and all take [Exemptions].
package controllercheck
