package kubeburner

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"net/netip"
	"os"
	"strings"
	text "text/template"

	"gonum.org/v1/gonum/stat/combin"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	kjson "sigs.k8s.io/json"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/cluster/api/templates"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
)

// maxSet limits the sets from which templates take combinations.
const maxSet = 1 << 16

// functions returns sprig's functions and kube-burner's own (pkg/util/template.go). A panic in one of them is an error of the template.
func functions(env templates.Env, environment map[string]string) text.FuncMap {
	m := templates.Sprig(env)
	for _, name := range append([]string{"ReadFile"}, templates.Unrepeatable...) {
		m[name] = func(...any) (string, error) {
			return "", errors.New("the function is refused, because it uses this machine, the network, or random numbers that do not come from the seed")
		}
	}
	variable := func(name string) string { return environment[name] }
	binomial := func(n, k int) int {
		if n > maxSet || k >= 0 && k <= n && !new(big.Int).Binomial(int64(n), int64(k)).IsInt64() {
			panic(fmt.Errorf("the combinations of %d out of %d are too many", k, n))
		}
		return combin.Binomial(n, k)
	}
	maps.Copy(m, text.FuncMap{
		"env":       variable,
		"expandenv": func(s string) string { return os.Expand(s, variable) },
		"Binomial":  binomial,
		"IndexToCombination": func(into []int, index, n, k int) []int {
			binomial(n, k)
			return combin.IndexToCombination(into, index, n, k)
		},
		"GetSubnet24": func(i int) string {
			i += 1 << 16 // The first subnet is 1.0.0.0/24.
			return netip.PrefixFrom(netip.AddrFrom4([4]byte{byte(i >> 16), byte(i >> 8), byte(i)}), 24).String()
		},
		"GetIPAddress": func(addresses string, iteration, each int) string {
			return strings.Join(strings.Split(addresses, " ")[iteration*each:(iteration+1)*each], " ")
		},
	})
	return m
}

func templateError(file string, err error) error {
	return &format.Error{File: file, What: err.Error(), Cause: err}
}

func countLines(s string) int { return strings.Count(s, "\n") }

func (p *plan) render(j *job, o *object, iteration, replica int) ([]byte, error) {
	data := map[string]any{"JobName": j.Name, "UUID": p.uuid, "RunID": j.runID, "Iteration": iteration / o.RepeatEvery, "Replica": replica}
	maps.Copy(data, o.InputVars)
	rendered, err := o.template.Render(data)
	if err == nil {
		err = bounds.Aliases(rendered)
	}
	if err != nil {
		return nil, templateError(o.file, err)
	}
	return rendered, nil
}

func (p *plan) renderDocuments(j *job, o *object, iteration, replica int) ([][]byte, error) {
	rendered, err := p.render(j, o, iteration, replica)
	if err != nil {
		return nil, err
	}
	documents, err := api.Documents(rendered)
	switch {
	case err != nil:
	case len(documents) == 0:
		err = errors.New("the template gives no object")
	case o.documents > 0 && len(documents) != o.documents:
		err = fmt.Errorf("the template gives %d objects in iteration %d, but %d in the first", len(documents), iteration, o.documents)
	default:
		return documents, nil
	}
	return nil, templateError(o.file, err)
}

func (p *plan) renderPatch(j *job, o *object, iteration int) (*api.PatchBody, error) {
	data, err := p.render(j, o, iteration, 0)
	if err != nil {
		return nil, err
	}
	if data, err = sigsyaml.YAMLToJSON(data); err != nil {
		return nil, templateError(o.file, err)
	}
	return &api.PatchBody{Type: types.PatchType(o.PatchType), Data: data}, nil
}

const notServedAdvice = "; it is not built in, and no earlier template defines it"

// decodeObject decodes an object as the API server does for kube-burner, which asks for no validation: unknown fields are dropped.
// They get a note. The error wraps *api.ErrNotServed if the table lacks the kind.
func (p *plan) decodeObject(table *api.Table, file string, document []byte) (api.Object, *api.Resource, error) {
	var meta metav1.TypeMeta
	data, err := sigsyaml.YAMLToJSON(document)
	if err == nil {
		err = kjson.UnmarshalCaseSensitivePreserveInts(data, &meta)
	}
	if err != nil {
		return nil, nil, templateError(file, fmt.Errorf("as rendered: %w", err))
	}
	r := table.ForKind(meta.APIVersion, meta.Kind)
	if r == nil {
		return nil, nil, templateError(file, fmt.Errorf("%w%s", &api.ErrNotServed{APIVersion: meta.APIVersion, Kind: meta.Kind}, notServedAdvice))
	}
	if err := bounds.Quantities(data, func(probe []byte) error { return kjson.UnmarshalCaseSensitivePreserveInts(probe, r.New()) }); err != nil {
		return nil, nil, templateError(file, err)
	}
	o := r.New()
	unknown, err := kjson.UnmarshalStrict(data, o, kjson.DisallowUnknownFields)
	pods, _ := limits.Replicas(o)
	if err := cmp.Or(err, limits.CheckReplicas(pods)); err != nil {
		return nil, nil, templateError(file, err)
	}
	for _, field := range unknown {
		what := fmt.Sprintf("%s: %v", r.Kind, field)
		p.note(codeIgnored, what, what+" is dropped, as by the API server")
	}
	if !r.Custom {
		o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	}
	api.NormaliseTimes(o)
	return o, r, nil
}
