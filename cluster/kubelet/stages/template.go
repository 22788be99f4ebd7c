package stages

import (
	"bytes"
	"fmt"
	"strings"
	text "text/template"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/templates"
	"github.com/fauxkube/fauxkube/cluster/kubelet/internal/typedjson"
)

// template is a parsed template. A Renderer provides its functions.
type template struct {
	parsed *text.Template
	// reads has the parts of an object that it needs.
	reads typedjson.Parts
}

func parseTemplate(source string) (*template, error) {
	t, err := text.New("_").Funcs(functions(nil)).Parse(strings.TrimSpace(source))
	if err == nil {
		result := &template{parsed: t}
		addReads(&result.reads, t.Root, true)
		return result, nil
	}
	// Find out whether the template is valid in KWOK: it is if it parses with the functions that are left out here.
	for _, name := range templates.Unrepeatable {
		others := functions(nil)
		for _, other := range templates.Unrepeatable {
			others[other] = func() string { return "" }
		}
		_, errAll := text.New("_").Funcs(others).Parse(source)
		delete(others, name)
		if _, errWithout := text.New("_").Funcs(others).Parse(source); errAll == nil && errWithout != nil {
			return nil, fmt.Errorf("template: the function %s is not supported, because its result would differ from run to run", name)
		}
	}
	return nil, fmt.Errorf("template: %w", err)
}

// Renderer renders templates with the functions of a controller.
type Renderer struct {
	env     Env
	bound   map[*template]*text.Template
	buf     bytes.Buffer
	parsers map[*CompiledPatch]*typedjson.Parser
}

// NewRenderer returns a renderer whose functions use env.
func NewRenderer(env Env) *Renderer {
	return &Renderer{env: env, bound: map[*template]*text.Template{}, parsers: map[*CompiledPatch]*typedjson.Parser{}}
}

// execute renders a template with the object's JSON. The result is valid until the next call.
func (r *Renderer) execute(t *template, obj api.Object) ([]byte, error) {
	bound := r.bound[t]
	if bound == nil {
		bound = text.Must(t.parsed.Clone()).Funcs(functions(r.env))
		r.bound[t] = bound
	}
	data, err := typedjson.Generic(obj, &t.reads)
	if err != nil {
		return nil, err
	}
	r.buf.Reset()
	if err := bound.Execute(&r.buf, data); err != nil {
		return nil, fmt.Errorf("template: %w", err)
	}
	return r.buf.Bytes(), nil
}
