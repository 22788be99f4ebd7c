package secondrun

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// explain describes how the outputs of one turn differ. drifted says that timers have differed before.
func explain(first, second []turns.Output, drifted bool) *Difference {
	a, b := without(first, second), without(second, first)
	switch {
	case len(a) == 0 && len(b) == 0:
		i := 0
		for i < len(first)-1 && sameContent(&first[i], &second[i]) {
			i++
		}
		return &Difference{Request: title(&first[i]), First: "earlier", Second: "later"}
	case len(a) == 0:
		return &Difference{Request: title(&b[0]), First: "not sent", Second: "sent"}
	case len(b) == 0:
		return &Difference{Request: title(&a[0]), First: "sent", Second: "not sent"}
	}
	x := &a[0]
	y := counterpart(x, b)
	if sameTarget(x, y) {
		d := contentDifference(x, y)
		d.InTime = d.InTime && !drifted
		return d
	}
	d := &Difference{Request: title(x), First: "sent", Second: title(y)}
	if title(x) == title(y) && x.Kind == turns.Request {
		d.Field, d.First, d.Second = "the query", short(query(x)), short(query(y))
	}
	if x.Kind == y.Kind && x.Method == y.Method && strings.Count(x.URL, "/") == strings.Count(y.URL, "/") {
		d.InTime = x.URL != y.URL && differInTime(x.URL, y.URL)
	}
	return d
}

// without returns the outputs that have no equal among the others.
func without(outputs, others []turns.Output) []turns.Output {
	left := slices.Clone(outputs)
	for i := range others {
		if at := slices.IndexFunc(left, func(o turns.Output) bool { return sameContent(&o, &others[i]) }); at >= 0 {
			left = slices.Delete(left, at, at+1)
		}
	}
	return left
}

// counterpart returns the candidate that is most like an output.
func counterpart(o *turns.Output, candidates []turns.Output) *turns.Output {
	name := nameIn(o.Body)
	for _, like := range []func(turns.Output) bool{
		func(c turns.Output) bool { return sameTarget(o, &c) && nameIn(c.Body) == name },
		func(c turns.Output) bool { return sameTarget(o, &c) },
		func(c turns.Output) bool { return c.Kind == o.Kind && c.Method == o.Method },
	} {
		if i := slices.IndexFunc(candidates, like); i >= 0 {
			return &candidates[i]
		}
	}
	return &candidates[0]
}

func title(o *turns.Output) string {
	switch o.Kind {
	case turns.Request:
		path, _, _ := strings.Cut(o.URL, "?")
		return o.Method + " " + path
	case turns.ToNetwork:
		return "the operation " + o.Socket().Event.String() + " of a socket"
	case turns.ToDisk:
		return "the operation " + o.Method + " of a volume"
	case turns.FromProcess:
		if _, isPayment := turns.PaymentOf(o); isPayment {
			return "its metered work"
		}
		return "an event of the kind " + strconv.Quote(o.Method)
	case turns.Ports:
		return "the list of its ports"
	case turns.Response:
		if strings.HasPrefix(o.URL, "/") {
			return "the answer to a request for " + o.URL
		}
		if o.URL != "" {
			return "the answer to the probe " + o.URL
		}
		return "the answer of a webhook"
	default:
		return "the cancellation of a request"
	}
}

func query(o *turns.Output) string {
	_, text, _ := strings.Cut(o.URL, "?")
	return text
}

// contentDifference compares two outputs that have the same target.
func contentDifference(a, b *turns.Output) *Difference {
	d := &Difference{Request: title(a)}
	if first, isPayment := turns.PaymentOf(a); isPayment {
		second, _ := turns.PaymentOf(b)
		d.First, d.Second = describeWork(first.Work), describeWork(second.Work)
		return d
	}
	var x, y any
	switch {
	case a.Status != b.Status:
		d.Field, x, y = "the status", a.Status, b.Status
	case bytes.Equal(a.Body, b.Body): // Headers can hold credentials.
		d.Field, d.First, d.Second, d.InTime = "a header", hidden, hidden, differInTime(fmt.Sprint(a.Header), fmt.Sprint(b.Header))
		return d
	default:
		if x, y = decode(a.Body), decode(b.Body); reflect.DeepEqual(x, y) {
			d.Field, d.First, d.Second = "the order of its fields", "one order", "another"
			return d
		}
		d.Field, x, y = firstField("", x, y)
		d.Field = cmp.Or(strings.TrimPrefix(d.Field, "."), "the body")
	}
	d.First, d.Second, d.InTime = shown(x), shown(y), differInTime(fmt.Sprint(x), fmt.Sprint(y))
	// The answer of a webhook does not say whether it is about a Secret.
	mayBeSecret := a.Kind == turns.Response || a.Kind.IsOrdered()
	if mayBeSecret || strings.Contains(d.Request+"/", "/secrets/") || strings.HasSuffix(d.Request, "/tokenreviews") {
		d.First, d.Second = hidden, hidden
	}
	return d
}

func describeWork(w turns.Work) string {
	return fmt.Sprintf("%d instructions with %d allocations of %d bytes", w.Instructions, w.Allocations, w.Bytes)
}

const hidden = "(not shown)"

// decode returns a body as the values of encoding/json, or else as a string.
func decode(body []byte) (value any) {
	if bytes.HasPrefix(body, []byte("k8s\x00")) {
		if o, _, err := protobuf.NewSerializer(api.Scheme, api.Scheme).Decode(body, nil, nil); err == nil {
			if text, err := json.Marshal(o); err == nil {
				body = text
			}
		}
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil {
		return string(body)
	}
	return value
}

func nameIn(body []byte) string {
	object, _ := decode(body).(map[string]any)
	metadata, _ := object["metadata"].(map[string]any)
	name, _ := metadata["name"].(string)
	return name
}

// firstField returns the first place at which two unequal values differ, and what they have there.
func firstField(path string, a, b any) (string, any, any) {
	switch x := a.(type) {
	case map[string]any:
		y, ok := b.(map[string]any)
		if !ok {
			break
		}
		keys := slices.Concat(slices.Sorted(maps.Keys(x)), slices.Sorted(maps.Keys(y)))
		if !reflect.DeepEqual(x["metadata"], y["metadata"]) { // Another name explains all other differences.
			keys = []string{"metadata"}
		} else if !reflect.DeepEqual(x["name"], y["name"]) {
			keys = []string{"name"}
		}
		for _, key := range keys {
			if !reflect.DeepEqual(x[key], y[key]) {
				return firstField(path+"."+key, x[key], y[key])
			}
		}
	case []any:
		y, ok := b.([]any)
		if !ok || len(x) != len(y) || isPermutation(x, y) {
			break
		}
		for i := range x {
			if !reflect.DeepEqual(x[i], y[i]) {
				return firstField(fmt.Sprintf("%s[%d]", path, i), x[i], y[i])
			}
		}
	}
	return path, a, b
}

func isPermutation(a, b []any) bool {
	sorted := func(list []any) (texts []string) {
		for _, v := range list {
			texts = append(texts, fmt.Sprint(v))
		}
		slices.Sort(texts)
		return texts
	}
	return slices.Equal(sorted(a), sorted(b))
}

func shown(value any) string {
	if value == nil {
		return "absent"
	}
	text, _ := json.Marshal(value) // It was decoded from JSON.
	return short(string(text))
}

// shownRunes leaves room for both values in a note. A longer text is left out as a whole: a report can remove the value of a Secret from a
// text, but not a part of that value.
const shownRunes = 60

func short(text string) string {
	if n := len([]rune(text)); n > shownRunes {
		return fmt.Sprintf("(%d characters)", n)
	}
	return text
}
