// Package trails has the chains of links that lead from an origin to a failure.
//
// A trail begins with a source, such as the write of a step. It may also have a limit that the source has run into, a refusal that by
// itself is the failure, and suspects for experiments. Methods return changed copies, so that several answers can share a beginning.
package trails
