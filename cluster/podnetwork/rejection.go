package podnetwork

// rejection is the error of a packet that was answered with an ICMP error, such as "port unreachable".
type rejection struct{ error }

func (r rejection) Unwrap() error { return r.error }

// Rejected tells package dns that the error is not a time-out.
func (rejection) Rejected() bool { return true }
