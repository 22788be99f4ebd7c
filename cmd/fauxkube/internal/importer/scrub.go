package importer

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

// scrubber replaces values with one key, which exists only in memory.
type scrubber struct {
	key []byte
	// names is nil unless names are replaced too.
	names  *pseudonyms
	fields map[reflect.Type]map[string]place
	// replicaPaths are where custom objects have their numbers of replicas.
	replicaPaths map[string]bool
	// conditions has the match conditions of all webhooks, which are kept.
	conditions string
}

// Scrub replaces the free text of a dump by keyed hashes, and with anonymize also its names. After an error the dump must
// not be written.
func Scrub(ctx context.Context, d *dump.Dump, anonymize bool) error {
	s := &scrubber{key: []byte(rand.Text()), fields: map[reflect.Type]map[string]place{}, replicaPaths: map[string]bool{".spec.replicas": true}}
	s.conditions = matchConditions(d.Objects)
	if anonymize {
		s.names = newPseudonyms(s.sum)
		for _, o := range d.Objects {
			if node, ok := o.(*corev1.Node); ok {
				s.names.learnHosts(fmt.Sprint(node.Name, " ", node.Status.Addresses))
			}
		}
	}
	for i, o := range d.Objects {
		scrubbed, err := s.builtIn(o)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return fmt.Errorf("%s cannot be hashed: %w", api.ResourceOf(o).ObjectName(o.GetNamespace(), o.GetName()), err)
		}
		d.Objects[i] = scrubbed
	}
	for _, o := range d.Custom {
		o.Object = s.object(o.Object)
	}
	d.Hashed, d.Anonymized = true, d.Anonymized || anonymize
	if anonymize {
		s.anonymizeRest(d)
	}
	return nil
}

func (s *scrubber) builtIn(o api.Object) (api.Object, error) {
	if definition, ok := o.(*apiextensionsv1.CustomResourceDefinition); ok {
		return s.definition(definition)
	}
	scrubbed, err := s.typed(o)
	if err != nil {
		return nil, err
	}
	switch o := o.(type) {
	case *corev1.ConfigMap:
		s.keepSettings(o, scrubbed.(*corev1.ConfigMap))
	case *networkingv1.Ingress:
		s.keepRewriteTarget(o, scrubbed.(*networkingv1.Ingress))
	}
	return scrubbed, nil
}

// definition makes a definition accept any object, since hashed values would violate its schema.
func (s *scrubber) definition(d *apiextensionsv1.CustomResourceDefinition) (api.Object, error) {
	d.Spec.Conversion = &apiextensionsv1.CustomResourceConversion{Strategy: apiextensionsv1.NoneConverter}
	delete(d.Annotations, corev1.LastAppliedConfigAnnotation)
	for i := range d.Spec.Versions {
		v := &d.Spec.Versions[i]
		v.Schema = &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)}}
		v.AdditionalPrinterColumns, v.SelectableFields = nil, nil
		if v.Subresources != nil && v.Subresources.Scale != nil {
			s.replicaPaths[v.Subresources.Scale.SpecReplicasPath] = true
		}
	}
	return s.typed(d)
}

func (s *scrubber) typed(o api.Object) (api.Object, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(s.walk(fields, rootOf(api.ResourceOf(o))))
	if err != nil {
		return nil, err
	}
	scrubbed := api.ResourceOf(o).New()
	return scrubbed, json.Unmarshal(data, scrubbed)
}

// anonymizeRest replaces the names outside of objects, and sorts anew, since the order says something about the names.
func (s *scrubber) anonymizeRest(d *dump.Dump) {
	usage := make(map[string]corev1.ResourceList, len(d.Usage))
	for container, used := range d.Usage {
		renamed := corev1.ResourceList{}
		for name, amount := range used {
			renamed[corev1.ResourceName(s.name(string(name)))] = amount
		}
		usage[s.name(container)] = renamed
	}
	d.Usage, d.ServerVersion = usage, s.name(d.ServerVersion)
	for i, kind := range d.Listed {
		d.Listed[i] = schema.GroupKind{Group: s.name(kind.Group), Kind: s.name(kind.Kind)}
	}
	for i, g := range d.Gaps {
		d.Gaps[i] = dump.Gap{Group: s.name(g.Group), Kind: s.name(g.Kind), Namespace: s.name(g.Namespace), Forbidden: g.Forbidden}
	}
	byName := func(a, b metav1.Object) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	}
	slices.SortFunc(d.Objects, func(a, b api.Object) int { return cmp.Or(api.ResourceOf(a).ID-api.ResourceOf(b).ID, byName(a, b)) })
	slices.SortFunc(d.Custom, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(cmp.Compare(a.GroupVersionKind().Group, b.GroupVersionKind().Group), cmp.Compare(a.GetKind(), b.GetKind()), byName(a, b))
	})
	slices.SortFunc(d.Gaps, func(a, b dump.Gap) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace))
	})
}

func (s *scrubber) sum(text string) []byte {
	mac := hmac.New(sha256.New, s.key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

// hash returns the replacement for a value. An empty value stays empty, because validation tells it from others.
func (s *scrubber) hash(value string) string {
	if value == "" {
		return ""
	}
	return dump.ValueHashPrefix + hex.EncodeToString(s.sum("value " + value)[:8])
}

// hashAs returns form with the hash of a value in place of the word HASH.
func (s *scrubber) hashAs(form, value string) string {
	if value == "" {
		return ""
	}
	return strings.Replace(form, "HASH", s.hash(value), 1)
}

// hashTextAs is hashAs for text that a manifest is assumed to repeat.
func (s *scrubber) hashTextAs(form, text string) string {
	if dump.IsKeyword(text) {
		return text
	}
	return strings.Replace(s.hashAs(form, text), dump.ValueHashPrefix, dump.TextHashPrefix, 1)
}

// name returns the replacement for a text that is no secret, but may identify its owner.
func (s *scrubber) name(text string) string {
	if s.names == nil {
		return text
	}
	return s.names.replace(text)
}
