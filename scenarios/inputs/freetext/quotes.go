package freetext

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Quotes are the texts in which a run has quoted objects. Messages and the output of steps count for the run's outcome as they are, so
// their free text is masked only in the finished report. The zero value is empty.
type Quotes struct {
	// texts are ordered by descending length, so that a text is replaced before a part of it.
	texts  []string
	masked map[string]func() string
}

// Holder is a simulation, or one of its processes.
type Holder interface {
	Attach(key string, create func() any) any
}

// QuotesOf returns the quotes of a run.
func QuotesOf(h Holder) *Quotes {
	return h.Attach("freetext.Quotes", func() any { return &Quotes{} }).(*Quotes)
}

// Add adds a text. masked returns its replacement, and is called only if the text has to be hidden.
func (q *Quotes) Add(text string, masked func() string) {
	if text == "" || q.masked[text] != nil {
		return
	}
	if q.masked == nil {
		q.masked = map[string]func() string{}
	}
	q.masked[text] = sync.OnceValue(masked)
	at, _ := slices.BinarySearchFunc(q.texts, text, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
	q.texts = slices.Insert(q.texts, at, text)
}

// Empty reports whether there is nothing to hide.
func (q *Quotes) Empty() bool { return len(q.texts) == 0 }

// Hide replaces the quotes in a text.
func (q *Quotes) Hide(text string) string {
	for _, quote := range q.texts {
		if strings.Contains(text, quote) {
			text = strings.ReplaceAll(text, quote, q.masked[quote]())
		}
	}
	return text
}

// AddHandlers adds what a kubelet's messages quote of a pod: the commands of hooks, and the queries of the URLs of hooks and probes.
// A URL in place of an image can have credentials too.
func (q *Quotes) AddHandlers(o api.Object) {
	pod, ok := o.(*corev1.Pod)
	if !ok {
		return
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if strings.Contains(c.Image, "://") { // No valid image has a scheme.
			q.Add(c.Image, func() string { return PublicAddress(c.Image) })
		}
		for _, probe := range []*corev1.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
			if probe != nil {
				q.addQuery(probe.HTTPGet)
			}
		}
		if c.Lifecycle != nil {
			q.addHook(c.Lifecycle.PostStart)
			q.addHook(c.Lifecycle.PreStop)
		}
	}
}

func (q *Quotes) addHook(hook *corev1.LifecycleHandler) {
	if hook == nil {
		return
	}
	q.addQuery(hook.HTTPGet)
	if hook.Exec != nil && len(hook.Exec.Command) > 0 {
		q.Add(fmt.Sprint(hook.Exec.Command), func() string { return "[" + Mask + "]" })
		q.Add("'"+strings.Join(hook.Exec.Command, " ")+"'", func() string { return "'" + Mask + "'" })
	}
}

func (q *Quotes) addQuery(get *corev1.HTTPGetAction) {
	if get == nil {
		return
	}
	if path, _, found := strings.Cut(get.Path, "?"); found {
		q.Add(get.Path, func() string { return path + "?" + Mask })
	}
}

// AddRefusal adds the values and the parts of an object that an API server's error quotes, such as a pod template that must not change.
func (q *Quotes) AddRefusal(err error) {
	var answer apierrors.APIStatus
	if !errors.As(err, &answer) || answer.Status().Details == nil {
		return
	}
	details := answer.Status().Details
	for _, cause := range details.Causes {
		reason, rest, _ := strings.Cut(cause.Message, ": ") //wording:allow the value is only hidden for display
		if literal, err := strconv.QuotedPrefix(rest); err == nil {
			value, _ := strconv.Unquote(literal) // QuotedPrefix has checked it.
			if masked := maskRefused(details.Group, details.Kind, cause.Field, value); masked != value {
				q.Add(reason+": "+literal, func() string { return reason + ": " + strconv.Quote(masked) })
			}
		}
		var quoted json.RawMessage
		if json.NewDecoder(strings.NewReader(rest)).Decode(&quoted) == nil && (quoted[0] == '{' || quoted[0] == '[') {
			q.Add(string(quoted), func() string { return maskJSON(quoted, details.Group, details.Kind, cause.Field) })
		}
	}
}

// StandIn stands for a value that is encrypted or not in the manifests. It is valid as a name, a host and base64. A refused value that
// contains it is shown as StandIn alone, because such a refusal is no mistake of the user.
const StandIn = "redacted"

var (
	hasStandIn = regexp.MustCompile(`^([^"(]*[^"(\w])?` + StandIn + `\b`)
	// assignment matches a variable with its value, which is easily written where only its name belongs.
	assignment = regexp.MustCompile(`(?s)^(\s*[\w.-]+\s*(?:=|: )).+`)
	// isTypeName matches what the errors about a custom object have in place of some values.
	isTypeName = oneOf("object", "array", "string", "integer", "number", "boolean", "null")
)

// maskRefused masks a value that was refused in a field. In a field whose values are shown, it can still be an assignment or an address.
func maskRefused(group, kind, path, value string) string {
	isKey := strings.HasSuffix(path, "["+value+"]")
	// Validation has some paths that no object has. A custom object has a type only for its metadata.
	isCustom := placeOfKind(group, kind).t == reflect.TypeFor[metav1.PartialObjectMetadata]()
	s := newMasker()
	at := s.placeOf(group, kind, path)
	if value != "" && !isKey && !isTypeName(value) && (isCustom || at.t != nil) && IsFree(group, kind, path, value) {
		masked := s.text(value, at)
		if masked != value && hasStandIn.MatchString(value) {
			return StandIn
		}
		return masked
	}
	if strings.Contains(value, "://") {
		value = PublicAddress(value)
	}
	return maskAssignment(value)
}

func maskAssignment(text string) string { return assignment.ReplaceAllString(text, "${1}"+Mask) }

func maskJSON(quoted json.RawMessage, group, kind, path string) string {
	s := newMasker()
	data, _ := json.Marshal(s.maskedAt(quoted, s.placeOf(group, kind, path))) // It was decoded from JSON.
	return string(data)
}
