package kubectl

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/jsonpath"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// defaultWait is kubectl wait's timeout.
const defaultWait = 30 * time.Second

// condition decides whether an object, or its absence, is what is waited for.
type condition struct {
	test func(api.Object) (bool, error)
	// state describes an object that does not satisfy it.
	state func(api.Object) string
	met   string
}

func runWait(e *execution) error {
	conditions, err := e.waitConditions()
	if err != nil {
		return err
	}
	if e.waitsFor("create") && (e.options.all || e.options.hasSelector()) {
		if err := e.awaitMatch(); err != nil {
			return err
		}
	}
	return e.each(func(t target, _ []string) error {
		_, err := e.get(t)
		switch missing := apierrors.IsNotFound(err); {
		case missing && e.waitsFor("delete"):
			return nil
		case missing && e.waitsFor("create"):
		case err != nil:
			return err
		case e.waitsFor("create") && len(conditions) == 1:
			e.printf("%s %s", t.title(), conditions[0].met)
			return nil
		}
		for _, c := range conditions {
			if err := e.await(t, e.options.timeout, c.state, c.test); err != nil {
				return err
			}
			e.printf("%s %s", t.title(), c.met)
		}
		return nil
	})
}

// awaitMatch lists objects until there is one.
func (e *execution) awaitMatch() error {
	const interval = 500 * time.Millisecond // k8s.io/kubectl/pkg/cmd/wait/wait.go
	process := e.task.Process()
	start := process.Monotonic()
	for {
		if found, problems := e.targets(e.args); len(found)+len(problems) > 0 {
			return errors.Join(problems...)
		}
		if e.options.timeout >= 0 && process.Monotonic().Sub(start) >= e.options.timeout {
			return fmt.Errorf("%w: %w", errTimedOut, errNoMatch)
		}
		e.task.Sleep(interval)
	}
}

func (e *execution) waitsFor(condition string) bool {
	return slices.ContainsFunc(e.options.conditions, func(c string) bool { return strings.EqualFold(c, condition) })
}

func (e *execution) waitConditions() ([]condition, error) {
	if len(e.options.conditions) == 0 {
		return nil, errors.New("--for is required: condition=NAME, create, delete, or jsonpath='{...}'=VALUE")
	}
	var all []condition
	for _, text := range e.options.conditions {
		c, err := parseCondition(text)
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

func parseCondition(text string) (condition, error) {
	kind, rest, _ := strings.Cut(text, "=")
	switch strings.ToLower(kind) {
	case "delete":
		return condition{test: func(o api.Object) (bool, error) { return o == nil, nil }, state: holding, met: "condition met"}, nil
	case "create":
		return condition{test: func(o api.Object) (bool, error) { return o != nil, nil }, state: api.Object.GetName, met: "condition met"}, nil
	case "condition":
		name, value, given := strings.Cut(rest, "=")
		if !given {
			value = "true"
		}
		return condition{
			test:  func(o api.Object) (bool, error) { return hasCondition(o, name, value) },
			state: func(o api.Object) string { return conditionState(o, name) }, met: "condition met",
		}, nil
	case "jsonpath":
		return parseJSONPath(rest)
	}
	return condition{}, fmt.Errorf("unrecognized condition: %q", text)
}

// hasCondition looks a status condition up by its type, whatever the kind of object. One that is about an older generation
// of the object does not count.
func hasCondition(o api.Object, name, value string) (bool, error) {
	if o == nil {
		return false, nil
	}
	c, err := conditionOf(o, name)
	if err != nil || c == nil {
		return false, err
	}
	if observed, known := observedGeneration(o, c); known && observed < o.GetGeneration() {
		return false, nil
	}
	state, _ := c["status"].(string)
	return strings.EqualFold(state, value), nil
}

// observedGeneration is the generation that a condition is about: its own, or else that of the whole status.
func observedGeneration(o api.Object, condition map[string]any) (int64, bool) {
	if observed, found, err := unstructured.NestedInt64(condition, "observedGeneration"); found && err == nil {
		return observed, true
	}
	data, err := api.ToMap(withoutSchemas(o))
	if err != nil {
		return 0, false
	}
	observed, found, err := unstructured.NestedInt64(data, "status", "observedGeneration")
	return observed, found && err == nil
}

// conditionOf is a status condition as JSON, nil if the object has none of that type.
func conditionOf(o api.Object, name string) (map[string]any, error) {
	data, err := api.ToMap(withoutSchemas(o))
	if err != nil {
		return nil, err
	}
	status, _ := data["status"].(map[string]any)
	conditions, _ := status["conditions"].([]any)
	for _, c := range conditions {
		c, _ := c.(map[string]any)
		if kind, _ := c["type"].(string); strings.EqualFold(kind, name) {
			return c, nil
		}
	}
	return nil, nil
}

// conditionState writes a status condition down: Available=False (MinimumReplicasUnavailable: ...).
func conditionState(o api.Object, name string) string {
	c, err := conditionOf(o, name)
	if err != nil || c == nil {
		return "it has no condition " + name
	}
	text := fmt.Sprintf("%v=%v", c["type"], c["status"])
	var why []string
	for _, key := range []string{"reason", "message"} {
		if s, _ := c[key].(string); s != "" {
			why = append(why, s)
		}
	}
	if len(why) > 0 {
		text += " (" + strings.Join(why, ": ") + ")"
	}
	return text
}

func parseJSONPath(text string) (condition, error) {
	expression, value, given := strings.Cut(text, "}=")
	expression = strings.TrimSuffix(expression, "}") + "}"
	if !strings.HasPrefix(expression, "{") {
		return condition{}, fmt.Errorf("jsonpath %q: want {.status.phase}=Running", text)
	}
	path := jsonpath.New("wait").AllowMissingKeys(true)
	if err := path.Parse(expression); err != nil {
		return condition{}, err
	}
	test := func(o api.Object) (bool, error) {
		if o == nil {
			return false, nil
		}
		values, err := valuesAt(path, o)
		return slices.Contains(values, value) || !given && len(values) > 0, err
	}
	state := func(o api.Object) string {
		values, err := valuesAt(path, o)
		if err != nil || len(values) == 0 {
			return expression + " is not there"
		}
		return expression + " is " + strings.Join(values, ", ")
	}
	return condition{test: test, state: state, met: "condition met"}, nil
}

// valuesAt are the values that a path finds in an object.
func valuesAt(path *jsonpath.JSONPath, o api.Object) ([]string, error) {
	data, err := api.ToMap(o)
	if err != nil {
		return nil, err
	}
	results, err := path.FindResults(data)
	if err != nil {
		return nil, err
	}
	var values []string
	for _, group := range results {
		for _, found := range group {
			values = append(values, text1(found.Interface()))
		}
	}
	return values, nil
}

// text1 renders a value as the command line writes it.
func text1(v any) string {
	if s, ok := v.(string); ok {
		return s
	}
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(data)
}
