// Package pvcprotection is the persistentvolumeclaim-protection-controller: a claim that is deleted while a pod uses it stays
// until the pod is gone. Admission gives every claim the finalizer, and this controller takes it away. From v1.37, it also
// says in the condition Unused of a bound claim whether a pod needs it (unused.go).
//
// Claims wait by namespace. One sync handles all that wait in a namespace, so that the API server is asked for the pods of
// the namespace only once, however many claims go.
package pvcprotection
