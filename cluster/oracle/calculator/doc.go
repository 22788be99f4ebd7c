// Package calculator compares the HorizontalPodAutoscaler's replica counts with those of upstream's ReplicaCalculator, for random pods and
// metrics. Package controllers compares the whole controller, with object and external metrics, but reaches fewer states of pods.
package calculator
