// Package past records the versions of a run's objects, and looks up what was the case at an earlier time.
//
// A Record grows with each commit. A Run adds the steps and the present moment, and knows who has owned, selected and written what,
// which pods could serve, which faults have hit an object, and where requests have waited. Neither says why anything happened.
package past
