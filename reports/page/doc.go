// Package page writes the report of a run, or of a suite, as one self-contained HTML page.
//
// The first screen answers what failed, by how much, and why: the scenario's question, the answer with value and bound, the cause, the
// objectives, and one timeline. Revisions, expressions and everything else are below, in sections that can be closed.
package page
