// Package volumebinding binds or provisions volumes for the claims of a pod. If a claim's storage class uses
// WaitForFirstConsumer, this happens together with the choice of the node.
//
//	PreFilter   divides the pod's claims into bound ones and those to bind now; others make the pod unschedulable
//	Filter      checks that the node can access the bound volumes, and finds or can provision volumes for the other claims
//	Score       prefers nodes whose storage has more room (feature gate StorageCapacityScoring)
//	Reserve     reserves the chosen volumes in memory
//	PreBind     writes the reservations, and waits until the volume controller has bound all claims
//
// Reservations are kept until the informer shows a newer version of the object (assumed.go), so that later pods do not
// use the same volumes. Among volumes of equal size, upstream chooses any; here it is the first by name.
package volumebinding
