// Package calibrate fits the cost table to scrapes of a real control plane's /metrics.
//
// Between two scrapes of a process, its counters say how much work it did, and how much time that took. The built-in table predicts
// that time from the same counters. Rows are scaled in groups, by the factors that bring predictions and measurements closest. A group
// gets a factor of its own only if the intervals differ enough to tell it from the others. Scaling keeps the proportions within a
// group, about which the metrics say nothing.
//
// scrape.go reads files, and history.go orders them. components.go says which series stand for which rows, and solve.go finds the
// factors. fsync.go is about the one row that is read from a histogram. calibrate.go puts these together.
//
// A group gets its own factor if the data determines it within 20 %. A fit is rejected if it is off by more than 35 % in an average
// interval, or needs a factor beyond 20. The pods that spreading over hosts examines are estimated from scheduler_cache_size, assuming that
// half of all pods are in the new pod's namespace.
package calibrate
