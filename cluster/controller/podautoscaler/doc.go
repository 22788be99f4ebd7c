// Package podautoscaler is the controller of HorizontalPodAutoscalers: every 15 seconds it compares the metrics of an
// autoscaler's pods with their targets, and changes the number of replicas of what it scales.
//
// A sync of one autoscaler (controller.go) has these steps:
//
//  1. read the scale subresource of the target, whatever its kind;
//  2. ask for each metric (metrics.go), and compute how many replicas it would need (replicas.go); the highest number counts;
//  3. hold back changes that recent recommendations don't support (history.go), and limit how fast and how far the number
//     changes (limits.go);
//  4. write the scale, and the status with the reasons for what was done as conditions (status.go).
//
// Young pods have no metrics, or misleading ones. replicas.go explains how they are counted.
//
// All state besides the API is in memory, as upstream: a new leader has forgotten the recommendations of the last minutes, and
// begins with the present number of replicas as the first one.
package podautoscaler
