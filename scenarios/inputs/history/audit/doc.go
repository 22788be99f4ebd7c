// Package audit reads the audit log of a cluster, and turns it into a history.History. It has three stages:
//
//   - A Log reads its files once, whatever their order and format, and yields each successful Write once, in the order of time.
//   - A State applies the writes to the objects of a dump. It yields each Version that a watch would have shown.
//   - Log.Record gives the versions to a history.Recorder.
//
// A log may be larger than memory, and CloudWatch exports it in no order. So the writes are sorted in a temporary file. That file is
// encrypted with a key that exists only in memory, and it has no bodies of Secrets or ConfigMaps. Errors and notes quote no values.
//
// A deletecollection without its response deletes the known objects that match the selectors in its address. The end of a namespace
// removes all that is left in it.
//
// The formats of the clouds follow published samples, and were not tried with a cloud. Those of GKE are from GoogleCloudPlatform/khi,
// commit 6d543af9. The columns of AKSAudit are from Azure Monitor's reference.
package audit
