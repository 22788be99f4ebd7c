package timeline

import "time"

// Span is a time since the steps began.
type Span struct{ From, To time.Duration }

// Convergence is how long it may take after the last fault until everything is as desired: a pod on a dead node is replaced after
// five minutes, and a restarted container can wait for as long.
const Convergence = 20 * time.Minute

// AfterSteps is for how long faults go on after the scenario's last step.
const AfterSteps = time.Minute

func (s Span) Overlaps(other Span) bool { return s.From < other.To && other.From < s.To }

func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// Never is the end of a span that has none.
const Never time.Duration = 1 << 62

// Contains reports whether a time is within the span.
func (s Span) Contains(at time.Duration) bool { return s.From <= at && at < s.To }
