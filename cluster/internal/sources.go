// Package internal has the sources of the packages that are compiled into a built program: see package built.
package internal

import "embed"

// GuestSources has a folder for each package.
//
//go:embed guest keypair/keypair.go turns/*.go traceback/*.go strict/strict.go
var GuestSources embed.FS
