package framework

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// WithReason returns a copy of the status with one more reason.
//
// Deprecated: Pass all reasons to NewStatus.
func (s *Status) WithReason(reason string) *Status {
	more := *s
	more.reasons = append(slices.Clip(s.reasons), reason)
	return &more
}

// LookupColumn returns the column of a resource, or false if it has none yet.
//
// Deprecated: Use Column, which assigns a column to a new resource.
func (s *Symbols) LookupColumn(name corev1.ResourceName) (int, bool) {
	c, ok := s.columns[name]
	return c, ok
}
