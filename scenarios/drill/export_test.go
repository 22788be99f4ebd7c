package drill

// WarmAtAnySize returns options with which the trials of small clusters start warm too.
func WarmAtAnySize(o Options) Options {
	o.warmAtAnySize = true
	return o
}
