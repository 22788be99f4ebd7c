//go:build long

package drill

func init() { allTrials = true }
