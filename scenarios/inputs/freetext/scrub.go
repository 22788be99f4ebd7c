package freetext

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// A hashed dump has two sorts of hashes, each a prefix and 16 hexadecimal digits. Neither can be compared with the text of a manifest,
// so the prefix says what to assume.
const (
	// ValueHashPrefix is for what configures a program, such as a variable. A manifest is assumed to change it.
	ValueHashPrefix = "hash-"
	// TextHashPrefix is for other text, such as the path of a probe. Outside of pod templates, a manifest is assumed to repeat it.
	TextHashPrefix = "hash-text-"
)

var anyHash = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(^|[^a-z0-9-]|^-+)(` + ValueHashPrefix + "|" + TextHashPrefix + `)[0-9a-f]{16}\b`)
})

// HasHash reports whether a text contains a hash of either sort.
func HasHash(text string) bool {
	return strings.Contains(text, ValueHashPrefix) && anyHash().MatchString(text)
}

// scrubber replaces values by hashes with one key, or by Mask.
type scrubber struct {
	key []byte
	// names is nil unless names are replaced too.
	names  *pseudonyms
	fields map[reflect.Type]map[string]place
	// replicaPaths are where custom objects have their numbers of replicas.
	replicaPaths map[string]bool
	// conditions has the match conditions of all webhooks, which are kept.
	conditions string
	// mask is nil for hashes. Otherwise it returns the replacement for a value, and messages hides what an object's messages quote.
	mask     func(value string) string
	messages Quotes
}

func newScrubber() *scrubber {
	return &scrubber{fields: map[reflect.Type]map[string]place{}, replicaPaths: map[string]bool{".spec.replicas": true}}
}

// Hash replaces the free text of objects by keyed hashes, and with anonymize also their names. It returns the function that replaces
// names in the same way elsewhere.
func Hash(
	ctx context.Context, key []byte, objects []api.Object, custom []*unstructured.Unstructured, anonymize bool,
) (rename func(string) string, err error) {
	s := newScrubber()
	s.key = key
	s.conditions = matchConditions(objects)
	if anonymize {
		s.names = newPseudonyms(s.sum)
		for _, o := range objects {
			if node, ok := o.(*corev1.Node); ok {
				s.names.learnHosts(fmt.Sprint(node.Name, " ", node.Status.Addresses))
			}
		}
	}
	for i, o := range objects {
		scrubbed, err := s.builtIn(o)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return nil, fmt.Errorf("%s cannot be hashed: %w", api.ResourceOf(o).ObjectName(o.GetNamespace(), o.GetName()), err)
		}
		objects[i] = scrubbed
	}
	for _, o := range custom {
		o.Object = s.object(o.Object)
	}
	return s.name, nil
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
	if s.mask != nil {
		return s.mask(value)
	}
	return ValueHashPrefix + hex.EncodeToString(s.sum("value " + value)[:8])
}

// hashAs returns form with the hash of a value in place of the word HASH.
func (s *scrubber) hashAs(form, value string) string {
	if value == "" || s.mask != nil {
		return s.hash(value)
	}
	return strings.Replace(form, "HASH", s.hash(value), 1)
}

// hashTextAs is hashAs for text that a manifest is assumed to repeat.
func (s *scrubber) hashTextAs(form, text string) string {
	if IsKeyword(text) {
		return text
	}
	return strings.Replace(s.hashAs(form, text), ValueHashPrefix, TextHashPrefix, 1)
}

// name returns the replacement for a text that is no secret, but may identify its owner.
func (s *scrubber) name(text string) string {
	if s.names == nil {
		return text
	}
	return s.names.replace(text)
}
