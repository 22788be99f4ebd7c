// Package jobfigures turns the outcome of a table of jobs into what a comparison shows: the metrics, a row for each job, the figures of
// each queue, priority and size, and the statistics that a user names.
package jobfigures
