//go:build long

package cli

func init() { longScripts = true }
