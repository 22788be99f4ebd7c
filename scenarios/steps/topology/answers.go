package topology

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// answersHTTP reports whether an image expects requests of built programs, which need DNS and the agents for NetworkPolicies.
func answersHTTP(images map[string]format.Image) bool {
	for _, image := range images { //sim:unordered any one suffices
		if len(image.HTTP) > 0 {
			return true
		}
	}
	return false
}

var httpMethods = []string{http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions}

// checkAnswers calls note for each answer that could match no call.
func checkAnswers(file string, images map[string]format.Image, note func(field string, err error)) {
	for _, name := range slices.Sorted(maps.Keys(images)) {
		check := func(ok bool, list string, i, line int, field, problem string) {
			if !ok {
				field = fmt.Sprintf("spec.cluster.images.%s.%s[%d].%s", name, list, i, field)
				note(field, &format.Error{File: file, Line: line, Field: field, What: problem})
			}
		}
		for i, a := range images[name].Exec {
			check(a.Command != "", "exec", i, a.Line, "command", `is empty: write "*" for all commands`)
		}
		for i, a := range images[name].HTTP {
			check(a.Port != 0, "http", i, a.Line, "port", "is missing")
			check(a.Method == "" || slices.Contains(httpMethods, a.Method), "http", i, a.Line, "method", fmt.Sprintf("%q is not one of %s", a.Method, strings.Join(httpMethods, ", ")))
			check(a.Path == "" || a.Path[0] == '/' || a.Path[0] == '*', "http", i, a.Line, "path", fmt.Sprintf("%q must begin with / or *", a.Path))
		}
	}
}

func execAnswers(given []format.ExecAnswer) (all []runtime.ExecAnswer) {
	for _, a := range given {
		all = append(all, runtime.ExecAnswer{Command: a.Command, Pod: a.Pod, Stdout: a.Stdout, Stderr: a.Stderr, ExitCode: a.ExitCode, Takes: a.Takes.Duration()})
	}
	return all
}

func httpAnswers(given []format.HTTPAnswer) (all []runtime.HTTPAnswer) {
	for _, a := range given {
		contentType := "text/plain"
		if json.Valid([]byte(a.Body)) {
			contentType = "application/json"
		}
		all = append(all, runtime.HTTPAnswer{
			Port: int32(a.Port), Method: a.Method, Path: a.Path, Pod: a.Pod,
			Status: cmp.Or(a.Status, http.StatusOK), ContentType: cmp.Or(a.ContentType, contentType), Body: a.Body, Takes: a.Takes.Duration(),
		})
	}
	return all
}
