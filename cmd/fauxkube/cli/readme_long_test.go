//go:build long

package cli

func init() { slowSamples = true }
