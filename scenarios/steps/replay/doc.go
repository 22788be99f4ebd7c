// Package replay runs a table of jobs in a whole cluster, and records what becomes of any batch Jobs there.
//
// A Ledger observes the store's commits and returns a jobs.Outcome. A Player submits each row as a Job, and stands in for its program:
// once all members run it waits for the job's duration, and then makes their containers exit.
//
// A job that loses a member is deleted and submitted again. Leaving this to the Job controller was rejected: the other members would keep
// their nodes, and its back-off of up to ten minutes would be measured as the scheduler's.
package replay
