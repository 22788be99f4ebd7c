package registry

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// addWarnings adds the warnings about a valid object, if the client reads them. old is nil on create.
func (e *Entry) addWarnings(ctx *Context, subresource string, obj, old api.Object) {
	switch {
	case !ctx.WantsWarnings:
	case old == nil && e.warnCreate != nil:
		ctx.warn(e.warnCreate(obj))
	case old != nil && subresource == "" && e.warnUpdate != nil:
		ctx.warn(e.warnUpdate(obj, old))
	case old != nil && subresource == "status" && e.warnStatus != nil:
		ctx.warn(e.warnStatus(obj, old))
	}
	if ctx.minor() < 37 {
		ctx.Warnings = slices.DeleteFunc(ctx.Warnings, func(w string) bool { return strings.HasPrefix(w, setOfType) })
	}
	if ctx.WantsWarnings && ctx.enabled("ExcludeAdmissionWebhookVirtualResources") {
		ctx.warn(reviewRuleWarnings(obj))
	}
}

// warn adds each warning once, as upstream does (endpoints/filters/warning.go).
func (c *Context) warn(warnings []string) {
	for _, w := range warnings[:min(len(warnings), maxErrors)] {
		if w != "" && !slices.Contains(c.Warnings, w) {
			c.Warnings = append(c.Warnings, w)
		}
	}
}

// asOnCreate adapts the warnings about a new object to updates.
func asOnCreate[T any](hook func(obj *T) []string) func(obj, old api.Object) []string {
	return both(func(obj, _ *T) []string { return hook(obj) })
}

// warnings collects warnings. It stops at maxErrors, because some are found for each pair of items of a list.
type warnings []string

// add adds a warning about a field if condition is true.
func (w *warnings) add(condition bool, at *field.Path, format string, args ...any) {
	if condition && len(*w) < maxErrors {
		*w = append(*w, at.String()+": "+fmt.Sprintf(format, args...))
	}
}

// annotation adds a warning if an annotation is present. at is the path of the annotations.
func (w *warnings) annotation(annotations map[string]string, at *field.Path, key, text string) {
	_, has := annotations[key]
	w.add(has, at.Key(key), "%s", text)
}

func (w *warnings) fractionalBytes(l corev1.ResourceList, at *field.Path, names ...corev1.ResourceName) {
	for _, name := range names {
		if q := l[name]; isFraction(q) {
			w.add(true, at.Key(string(name)), "fractional byte value %q is invalid, must be an integer", q.String())
		}
	}
}

// ip adds the warnings about the spelling of an address. The library would log an invalid one.
func (w *warnings) ip(address string, at *field.Path) {
	if netutils.ParseIPSloppy(address) != nil {
		*w = append(*w, validation.GetWarningsForIP(at, address)...)
	}
}

func (w *warnings) cidr(prefix string, at *field.Path) {
	if _, _, err := netutils.ParseCIDRSloppy(prefix); err == nil {
		*w = append(*w, validation.GetWarningsForCIDR(at, prefix)...)
	}
}

// nameInHosts warns of a name that is no DNS label. use says where it is used.
func (w *warnings) nameInHosts(name, use string) {
	if !isLabel(name) {
		w.add(true, metadataPath.Child("name"), "this is used in %s, which can result in surprising behavior; a DNS label is recommended: %v", use, validation.IsDNS1123Label(name))
	}
}
