// Package openmetrics records the metrics of a run as Prometheus would scrape them, and writes them as OpenMetrics with
// timestamps, the input of `promtool tsdb create-blocks-from openmetrics`.
//
// Dashboards select series by what Prometheus adds when it scrapes: the labels cluster, job and instance, and the metric up.
// The Recorder adds them too, with the job names of kube-prometheus.
//
// The text is written without Prometheus' expfmt, which needs a protobuf message per sample and costs as much as the run itself.
package openmetrics
