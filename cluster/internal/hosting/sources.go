package hosting

import "embed"

// GuestSources has a folder for each package that is compiled into a built program: see package built.
//
//go:embed guest keypair/keypair.go turns/*.go traceback/*.go strict/strict.go
var GuestSources embed.FS
