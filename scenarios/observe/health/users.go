package health

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// IsSystem reports whether a user is a simulated component or add-on, and not a step that impersonates such a name.
func IsSystem(u *api.User) bool {
	return strings.HasPrefix(u.Name, "system:") && (u.Component || !u.Restricted)
}
