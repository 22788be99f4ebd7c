// Package ending has the rule for when a run may end. [Rule.Pending] applies it:
//
//   - A run goes on while something makes progress or is due. Periodic work, and retries of what keeps failing, are neither.
//   - A cluster that is not in its desired state gets ten minutes after the last progress. One that is must stay so for a minute.
//   - What is due counts up to the run's horizon, which is its timeout. If that is the default, a failure of a pod counts for up to six
//     hours, and so does a timer that ends once and may change a verdict.
//   - If one of these comes too late, [Rule.StillToCome] makes the run undecided.
//
// The components say what is due: see package outlook. Only a controller manager that is real or down cannot be asked. Its timers are
// estimated from the objects.
package ending
