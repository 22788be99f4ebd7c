package adapter

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	fwk "k8s.io/kube-scheduler/framework"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
)

// FactoryWithArgs adapts a factory that expects arguments of its own type. The factory gets a copy of defaults, with the fields that the
// configuration sets. Unknown fields are an error. Case is ignored, because the internal types of arguments have no JSON tags.
func FactoryWithArgs(build PluginFactory, defaults runtime.Object) config.Factory {
	return Factory(func(ctx context.Context, given runtime.Object, h fwk.Handle) (fwk.Plugin, error) {
		args := defaults.DeepCopyObject()
		if text, ok := given.(*runtime.Unknown); ok {
			if err := stablejson.UnmarshalKnown(text.Raw, args); err != nil {
				return nil, fmt.Errorf("args: %w", err)
			}
		}
		return build(ctx, args, h)
	})
}
