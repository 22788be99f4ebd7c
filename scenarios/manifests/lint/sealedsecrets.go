package lint

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// sealedSecret has the fields of a SealedSecret that decide whether it can be decrypted.
type sealedSecret struct {
	ref reports.Ref
	// scope is what the controller decrypts with.
	scope sealingScope
	sealedSpec
}

type sealedSpec struct {
	EncryptedData map[string]string `json:"encryptedData"`
	Template      struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
	} `json:"template"`
}

// sealingScope is where a value can be decrypted. An empty field stands for any namespace or name.
type sealingScope struct{ namespace, name string }

// scopeOf follows EncryptionLabel and SecretScope of Sealed Secrets.
func scopeOf(o metav1.Object) sealingScope {
	switch annotations := o.GetAnnotations(); {
	case annotations["sealedsecrets.bitnami.com/cluster-wide"] == "true":
		return sealingScope{}
	case annotations["sealedsecrets.bitnami.com/namespace-wide"] == "true":
		return sealingScope{namespace: o.GetNamespace()}
	}
	return sealingScope{o.GetNamespace(), o.GetName()}
}

func sealedSecretsIn(objects []api.Object) (all []sealedSecret) {
	for _, o := range ofType[*api.Custom](objects) {
		if addons.Of(api.ResourceOf(o)) != addons.SealedSecrets {
			continue
		}
		s := sealedSecret{ref: refs.Of(o), scope: scopeOf(o)}
		written, _ := o.Fields["spec"].(map[string]any)
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(written, &s.sealedSpec) // What cannot be read has no values.
		all = append(all, s)
	}
	return all
}

// shortestSealedValue is the length of a key of 1024 bits in base64. Shorter values are placeholders.
const shortestSealedValue = 172

func (s sealedSecret) sharesValueWith(other sealedSecret) bool {
	others := slices.Sorted(maps.Values(other.EncryptedData))
	return slices.ContainsFunc(slices.Sorted(maps.Values(s.EncryptedData)), func(value string) bool {
		return len(value) >= shortestSealedValue && slices.Contains(others, value)
	})
}

// mayWork is false if the template, in which kubeseal records the scope, has another one. A change may then repair the object.
func (s sealedSecret) mayWork() bool {
	return s.Template.Metadata.Name == "" || scopeOf(&s.Template.Metadata) == s.scope
}

// movedSeals returns the SealedSecrets that have an old value under another name, namespace or scope.
func (d *Change) movedSeals() (all []Mistake) {
	before := sealedSecretsIn(d.Before)
	for _, s := range sealedSecretsIn(d.After) {
		sources := slices.DeleteFunc(slices.Clone(before), func(old sealedSecret) bool { return !s.sharesValueWith(old) })
		mayFit := func(old sealedSecret) bool { return old.scope == s.scope || !old.mayWork() }
		if len(sources) == 0 || slices.ContainsFunc(sources, mayFit) {
			continue
		}
		text := "cannot be decrypted, because a value was sealed for the name and scope of " + refs.Title(sources[0].ref)
		all = append(all, Mistake{Object: s.ref, Text: text + "; seal it again"})
	}
	return all
}
