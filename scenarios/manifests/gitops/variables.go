package gitops

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/fluxcd/pkg/envsubst"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/sim"
)

type postBuild struct {
	Substitute         map[string]string
	SubstituteFrom     []dataReference
	SubstituteStrategy string
}

type dataReference struct {
	Kind, Name, ValuesKey, TargetPath string
	Optional                          bool
}

// variables follows kustomize/kustomize_varsub.go of github.com/fluxcd/pkg.
type variables struct {
	values map[string]string
	// incomplete says that an object that is not in the manifests has more.
	incomplete bool
	// always says that defaults are filled in even if there are no values.
	always bool
	// undefined is called for a variable that has neither a value nor a default.
	undefined func(o Object, name string)
	// lacking is called for such a variable also if an object outside of the manifests may have it. text is the YAML of the object.
	lacking func(o Object, text, name string)
	// retyped is called for a variable whose placeholder is a number or a boolean.
	retyped func(name, value string)
	// hasUnknownPort is called for an object with such a number as a port.
	hasUnknownPort func(o Object)
}

func (f *follower) variables(u *Unit, p postBuild) (variables, error) {
	v := variables{values: map[string]string{}, always: p.SubstituteStrategy == "Always"}
	certain := true // An optional object may exist outside of the manifests.
	u.variablesFrom = p.SubstituteFrom
	for _, ref := range p.SubstituteFrom {
		data, err := f.data(u, "spec.postBuild.substituteFrom", ref)
		if err != nil {
			return v, err
		}
		maps.Copy(v.values, data)
		v.incomplete, certain = v.incomplete || data == nil, certain && (len(data) > 0 || !ref.Optional)
	}
	maps.Copy(v.values, p.Substitute)
	v.retyped = func(name, value string) {
		f.warnings.add(codeUnknown, "variables with unknown values get one of their field's type", "${"+name+"}="+value+" in "+u.String())
	}
	v.hasUnknownPort = func(o Object) { u.WithUnknownPorts = append(u.WithUnknownPorts, o.Reference()) }
	v.lacking = func(o Object, text, name string) { u.addShadowed(o, text, name, certain && !v.incomplete) }
	defined := slices.Sorted(maps.Keys(v.values))
	v.undefined = func(o Object, name string) {
		const gate = "StrictPostBuildSubstitutions"
		if certain {
			u.addMisspelled(o, name, defined)
		}
		f.conditional = append(f.conditional, conditional{
			object: u.Object,
			applies: func() bool {
				return certain && (f.flux.has(gate+"=true") || f.flux.minor >= 9 && !f.flux.has(gate+"=false"))
			},
			problem: u.Fails(refusedError{placedAt(o.Place, u.Problem("spec.postBuild",
				"%s: ${%s} is undefined, which this Flux refuses: define it, or write $${%[2]s}", o, name))}),
			warning: "undefined variables are left empty, but Flux refuses them since 2.9", name: "${" + name + "} in " + u.String(),
		})
	}
	return v, nil
}

var identifier = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[_a-zA-Z]\w*$`) })

func (v variables) substitute(o Object) error {
	if len(v.values) == 0 && !v.incomplete && !v.always || o.marked("substitute", "disabled") {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(v.values)) {
		if !identifier().MatchString(name) {
			return refusedError{fmt.Errorf("%q is no valid name for a variable: want letters, digits and _", name)}
		}
	}
	data, err := yaml.Marshal(o.Object)
	if err != nil {
		return err
	}
	content, madeUp, err := v.evaluate(o, string(data))
	if err != nil && len(madeUp) == 0 {
		return refusedError{err}
	}
	text := string(data)
	if withPorts := v.withPorts(o, text, madeUp); err == nil && withPorts != text {
		text = withPorts
		content, madeUp, err = v.evaluate(o, text)
	}
	if err == nil && len(madeUp) > 0 && !isDecodable(content) {
		content, err = v.evaluateByType(o, text, madeUp)
	}
	if err != nil {
		return err
	}
	o.SetUnstructuredContent(content)
	return nil
}

var portVariable = regexp.MustCompile(`(?m)^([ -]*(?:port|targetPort|nodePort): )\$\{(\w+)(?::?[=-]\d+)?\}$`)

// withPorts gives the ports of a built-in object a number for each variable with an unknown value. It is that of evaluateByType,
// except for node ports.
func (v variables) withPorts(o Object, text string, madeUp []string) string {
	const firstNodePort, nodePorts = 30000, 2768
	if group := o.GroupVersionKind().Group; strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io") {
		return text
	}
	return portVariable.ReplaceAllStringFunc(text, func(line string) string {
		match := portVariable.FindStringSubmatch(line)
		if !slices.Contains(madeUp, match[2]) {
			return line
		}
		number := "1"
		if strings.HasSuffix(match[1], "nodePort: ") {
			number = fmt.Sprint(firstNodePort + sim.HashString(match[2])%nodePorts)
		}
		v.retyped(match[2], number)
		v.hasUnknownPort(o)
		return match[1] + number
	})
}

// evaluate returns the object of a text, and the variables that it has placeholders for. It evaluates strictly: each failure shows one
// variable without a default, which has a value in the next round.
func (v variables) evaluate(o Object, text string) (content fields, madeUp []string, err error) {
	template, err := envsubst.Parse(text)
	if err != nil {
		return nil, nil, err
	}
	values := labels.Merge(v.values, nil)
	for {
		last := ""
		expanded, err := template.Execute(func(name string) (string, bool) {
			value, ok := values[name]
			last = name
			if value == placeholderFor(name) && !slices.Contains(madeUp, name) {
				madeUp = append(madeUp, name)
			}
			return strings.ReplaceAll(value, "\n", ""), ok
		})
		if err == nil {
			err = utilyaml.Unmarshal([]byte(expanded), &content)
			return content, madeUp, err
		}
		if values.Has(last) {
			return nil, nil, err
		}
		values[last] = placeholderFor(last)
		v.lacking(o, text, last)
		if !v.incomplete {
			values[last] = ""
			v.undefined(o, last)
		}
	}
}

// evaluateByType finds the type of each placeholder by decoding the object with trial values, while the other placeholders are null.
// It makes up no quantity, because that would decide whether pods are valid, fit and have enough memory.
func (v variables) evaluateByType(o Object, text string, madeUp []string) (fields, error) {
	const fraction = "1.5"                // Only a quantity takes this and no word.
	v.undefined = func(Object, string) {} // They have been reported.
	chosen := map[string]string{}
	for _, name := range madeUp {
		trials := []string{placeholderFor(name), fraction, "1", "false"}
		i := slices.IndexFunc(trials, func(value string) bool { return v.accepts(o, text, madeUp, name, value) })
		if i <= 0 {
			continue
		}
		if trials[i] == fraction {
			return nil, fmt.Errorf("${%s} must be a quantity, and its value is encrypted or not in the manifests: "+
				"give -f a stub of its Secret or ConfigMap with the value", name)
		}
		chosen[name] = trials[i]
		v.retyped(name, trials[i])
	}
	v.values = labels.Merge(v.values, chosen)
	content, _, err := v.evaluate(o, text)
	return content, err
}

// accepts reports whether an object can be decoded with one value for a variable, and none for the other placeholders.
func (v variables) accepts(o Object, text string, madeUp []string, name, value string) bool {
	v.values = labels.Merge(v.values, nil)
	return slices.ContainsFunc([]string{"null", ""}, func(nothing string) bool {
		for _, other := range madeUp {
			v.values[other] = nothing
		}
		v.values[name] = value
		content, _, err := v.evaluate(o, text)
		return err == nil && isDecodable(content)
	})
}

// isDecodable reports whether the values of a built-in object have the right types. It is true for other objects.
func isDecodable(content fields) bool {
	_, _, err := api.Decode(encode(content))
	return err == nil || errors.As(err, new(*api.ErrNotServed))
}

// data returns the values of a ConfigMap or Secret. They are nil for one that is assumed to exist, as few Secrets are kept in git.
func (f *follower) data(u *Unit, field string, d dataReference) (map[string]string, error) {
	ref := Reference{d.Kind, u.GetNamespace(), d.Name}
	if _, known := f.known[ref]; !known && f.stage >= assumeOthers && !f.assumed[ref] && !d.Optional && d.Kind == "ConfigMap" {
		f.assumed[ref] = !f.adopt(u, ref) && f.assumesConfigMap(u, ref)
	}
	o, known := f.known[ref]
	switch {
	case known:
		if !d.Optional {
			f.read(u, ref)
		}
		return o.data(), nil
	case f.stage >= assumeSecrets && d.Optional:
		return map[string]string{}, nil
	case f.stage >= assumeSecrets && d.Kind == "Secret" && f.mistake(ref) == "", f.assumed[ref]:
		if !u.Skipped {
			const text = `not in the manifests and assumed to exist; charts get no values from it, and variables are "` +
				freetext.StandIn + `"`
			f.warnings.add(codeUnknown, text, ref.String())
		}
		return nil, nil
	}
	return nil, f.missing(u, field, ref)
}

// data returns the decoded values of a ConfigMap or Secret.
func (o Object) data() map[string]string {
	data, _, _ := unstructured.NestedStringMap(o.Object, "data") // Decoding the object reports what is wrong with it.
	if o.GetKind() == "Secret" {
		for key, value := range data { //sim:unordered each by itself
			decoded, _ := base64.StdEncoding.DecodeString(value)
			data[key] = string(decoded)
		}
	}
	plain, _, _ := unstructured.NestedStringMap(o.Object, "stringData")
	return labels.Merge(data, plain)
}
