// Package past records the versions of a run's objects, and looks up what was the case at an earlier time.
//
// A Record grows with each commit. A Run adds the steps and the present moment, and knows who has owned, selected and written what, and
// which pods could serve. Disturbances and Waits search the faults and the waits of requests. None of them says why anything happened.
package past
