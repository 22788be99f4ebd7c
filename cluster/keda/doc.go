// Package keda simulates KEDA's operator and metrics adapter for ScaledObjects. It follows KEDA v2.20.2.
//
// The operator creates a HorizontalPodAutoscaler for each ScaledObject, which scales between one replica and the maximum. The operator
// itself polls the triggers, and scales from and to zero. The adapter serves the triggers' values as external metrics.
//
// No queue or database is simulated. The value of a trigger comes from a load, and is 0 without one. A source never fails, so
// authentication and spec.fallback have no effect. [Unsupported] reports scalingModifiers, and the types of triggers that are not in
// scalers.go. The admission webhook is not called: [Refused] says what it would refuse.
package keda
