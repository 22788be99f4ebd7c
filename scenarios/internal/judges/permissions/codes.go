package permissions

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Codes lists the codes of the findings and notes of this package.
var Codes = []judges.Code{
	{Code: codeComponentForbidden, Meaning: "a component of Kubernetes lacked a permission"},
	{Code: "default-roles-reduced", Meaning: "default permissions were taken away"},
	{Code: "permissions-not-checked", Meaning: "roles are bound to programs that do not run"},
	{Code: reports.CodeControllersUnused, Meaning: "no container has started with a real controller's image"},
}
