//go:build !linux || !(amd64 || arm64)

package guest

// forbidSockets does nothing: no built program runs on these systems.
func forbidSockets() {}
