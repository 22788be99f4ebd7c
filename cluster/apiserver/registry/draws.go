package registry

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/trees"
	"github.com/fauxkube/fauxkube/cluster/apiserver/ownership"
	"github.com/fauxkube/fauxkube/sim"
)

// Draws remembers the time and the random values of a decision. A decision that is repeated with a webhook's answer must
// build the same object that the webhook has seen. It also keeps the results of the expensive steps that depend only on the request and
// the stored object, so it must be replaced when either changes. The zero value is ready for use.
type Draws struct {
	now     time.Time
	uids    []types.UID
	randoms []uint64
	// identity is the result of Context.Identify.
	identity types.UID

	patched step[api.Object]
	bounded step[struct{}]
	entries step[ownership.Entries]
	// valid is the custom object that has passed the validation of its schema.
	valid api.Object
}

// step is the result of a step of a decision.
type step[T any] struct {
	done     bool
	value    T
	warnings []string
}

// once returns the result that compute has had in an earlier decision, unless it has failed or has waited for a conversion.
func (s *step[T]) once(ctx *Context, compute func() (T, error)) (T, error) {
	if s.done {
		ctx.Warnings = append(ctx.Warnings, s.warnings...)
		return s.value, nil
	}
	warned := len(ctx.Warnings)
	value, err := compute()
	if err == nil && (ctx.Conversions == nil || !ctx.Conversions.Pending()) {
		*s = step[T]{true, value, slices.Clone(ctx.Warnings[warned:])}
	}
	return value, err
}

// patchedOnce is patched for the request's own object. The result must not be modified, unless the body has a function.
func (e *Entry) patchedOnce(ctx *Context, subresource string, old api.Object, body *api.PatchBody) (api.Object, error) {
	if ctx.draws == nil || body.Apply != nil {
		return e.patched(ctx, subresource, old, body)
	}
	return ctx.draws.patched.once(ctx, func() (api.Object, error) { return e.patched(ctx, subresource, old, body) })
}

// checkBoundsOnce is checkBounds for the request's own object, before admission.
func (e *Entry) checkBoundsOnce(ctx *Context, req *attributes) error {
	if ctx.draws == nil || req.scales {
		return e.checkBounds(ctx, req.obj, req.old)
	}
	_, err := ctx.draws.bounded.once(ctx, func() (struct{}, error) { return struct{}{}, e.checkBounds(ctx, req.obj, req.old) })
	return err
}

// managedFieldsOnce is managedFields for the request's own object, before admission.
func (e *Entry) managedFieldsOnce(ctx *Context, subresource string, obj, old api.Object, how managers) ownership.Entries {
	if ctx.draws == nil || how == keepManagers {
		return e.managedFields(ctx, subresource, obj, old, how)
	}
	entries, _ := ctx.draws.entries.once(ctx, func() (ownership.Entries, error) { return e.managedFields(ctx, subresource, obj, old, how), nil })
	return entries
}

// validateOnce calls validate, unless obj is a custom object that an earlier decision has found valid.
func (e *Entry) validateOnce(ctx *Context, obj api.Object, validate func() field.ErrorList) field.ErrorList {
	if ctx.draws == nil || e.custom == nil {
		return validate()
	}
	if trees.EqualObjects(obj, ctx.draws.valid) {
		return nil
	}
	errs := validate()
	if len(errs) == 0 {
		ctx.draws.valid = api.ShallowCopy(obj)
	}
	return errs
}

// Repeat makes ctx return the time and the random values of the first context that it was called with.
func (d *Draws) Repeat(ctx *Context) {
	if d.now.IsZero() {
		d.now = ctx.Now
	}
	ctx.draws = d
	ctx.Now, ctx.UID, ctx.Random = d.now, replaying(&d.uids, ctx.UID), replaying(&d.randoms, ctx.Random)
}

// uidOf returns the UID of a new object. A repeated decision gets the same one.
func (ctx *Context) uidOf(r *api.Resource, obj api.Object) types.UID {
	switch {
	case ctx.Identify == nil:
		return ctx.UID()
	case ctx.draws == nil:
		return ctx.Identify(r, obj)
	case ctx.draws.identity == "":
		ctx.draws.identity = ctx.Identify(r, obj)
	}
	return ctx.draws.identity
}

// suffixOf returns the suffix for the generated name of a new object.
func (ctx *Context) suffixOf(uid types.UID) string {
	if ctx.Identify == nil {
		return api.Suffix(ctx.Random())
	}
	return api.Suffix(sim.HashString(string(uid)))
}

// replaying returns the recorded values, and records new ones when they are used up.
func replaying[T any](recorded *[]T, draw func() T) func() T {
	used := 0
	return func() T {
		if used == len(*recorded) {
			*recorded = append(*recorded, draw())
		}
		used++
		return (*recorded)[used-1]
	}
}
