// Package experiments decides the causes of a failed run by repeating it with changes.
//
// The record of the run proposes suspects (packages origins and suspects). A suspect is confirmed if the failure goes away without it,
// while the failed check still judges something. For each distinct finding:
//
//  1. The steps are left out. A step that is needed is narrowed down to its command, its object or its field.
//  2. Fields, objects and settings are taken back, and what the workloads lack is added. Those on the chain come first.
//  3. For what was confirmed, the smallest change that helps becomes the advice.
//
// Any change moves the random draws that follow it, so a failure can go away by chance. Before anything is confirmed, the unchanged
// scenario is therefore repeated with small delays and other seeds. The more often that removes the failure, the more often a suspect
// has to remove it. A failure that a small delay removes is a race.
//
// The budget counts simulated events, and the runs of a batch do not depend on the number of processors. So the result repeats.
//
//	investigate.go  which findings are looked into
//	known.go        causes that several seeds share
//	search.go       the three stages
//	narrow.go       which of several suspects are needed
//	chance.go       races, and repeated confirmation
//	trial.go        the experiments of one finding
//	effect.go       what an experiment has done to a finding
//	lab.go          the runs
//	budget.go       how many there can be
//	telling.go      the result as a cause
package experiments
