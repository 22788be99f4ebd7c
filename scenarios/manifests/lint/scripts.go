package lint

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"mvdan.cc/sh/v3/syntax"

	"github.com/fauxkube/fauxkube/cluster/api"
)

var (
	shells = []string{"sh", "ash", "bash", "dash"}
	option = regexp.MustCompile(`^--?[a-zA-Z][\w-]*`)
)

// scriptIn returns the script of a command such as "sh -ec SCRIPT" or "/usr/bin/env bash -o pipefail -c SCRIPT", or else "".
func scriptIn(words []string) string {
	if len(words) > 0 && path.Base(words[0]) == "env" {
		words = words[1:]
	}
	if len(words) == 0 || !slices.Contains(shells, path.Base(words[0])) {
		return ""
	}
	takesScript := false
	for i := 1; i < len(words); i++ {
		switch word := words[i]; {
		case strings.HasPrefix(word, "--"):
		case strings.HasPrefix(word, "-") && !strings.ContainsAny(word, " \n"):
			takesScript = takesScript || strings.Contains(word, "c")
			if strings.HasSuffix(word, "o") { // The name of an option follows.
				i++
			}
		case takesScript:
			return word
		default: // The shell runs a file, and the other words are arguments of that.
			return ""
		}
	}
	return ""
}

// scripts returns those of a container, by the names of their fields. The kubelet makes one dollar sign of two, except in hooks.
func (c *container) scripts() map[string]string {
	expanded := func(words []string) string { return strings.ReplaceAll(scriptIn(words), "$$", "$") }
	ofProbe := func(p *corev1.Probe) string {
		return expanded(api.Deref(api.Deref(p, corev1.Probe{}).Exec, corev1.ExecAction{}).Command)
	}
	ofHook := func(h *corev1.LifecycleHandler) string {
		return scriptIn(api.Deref(api.Deref(h, corev1.LifecycleHandler{}).Exec, corev1.ExecAction{}).Command)
	}
	hooks := api.Deref(c.Lifecycle, corev1.Lifecycle{})
	return map[string]string{
		"command":        expanded(slices.Concat(c.Command, c.Args)),
		"startupProbe":   ofProbe(c.StartupProbe),
		"readinessProbe": ofProbe(c.ReadinessProbe),
		"livenessProbe":  ofProbe(c.LivenessProbe),
		"postStart":      ofHook(hooks.PostStart),
		"preStop":        ofHook(hooks.PreStop),
	}
}

// brokenScripts returns the scripts of a container that a shell cannot run, unless it could not run the old ones either.
func (c *container) brokenScripts(old *container) (all []Mistake) {
	scripts, before := c.scripts(), old.scripts()
	for _, field := range api.SortedKeys(scripts) {
		if problem := checkScript(scripts[field]); problem != "" && checkScript(before[field]) == "" {
			text := "has a script in the " + field + " of container " + c.Name + " " + problem
			all = append(all, Mistake{Object: c.workload, Part: c.Name + "/" + field, Text: text})
		}
	}
	return all
}

// The parser differs from the shells in some details.
var (
	// isAboutStructure matches its errors that the shells share. It also reads each subscript and each (( as arithmetic.
	isAboutStructure = regexp.MustCompile("closing quote|without matching `[$]?[({]`|must end with|" +
		"must be followed by (`(then|do|in)`|a statement)|can only (be used|immediately follow|contain)").MatchString
	// isReadDifferently matches a here-document, whose end a shell does not require, and an apostrophe in ${}, on which shells differ.
	isReadDifferently = regexp.MustCompile(`(^|[^<])<<[^<]|\$\{[^}]*'`).MatchString
	// continuedComment matches a line with a comment that ends with a backslash. A shell does not continue it.
	continuedComment = regexp.MustCompile(`(?m)^([ \t]*#.*)\\$`)
)

// checkScript returns the end of a mistake's text, or "".
//
//wording:allow The errors of the parser have only text.
func checkScript(script string) (problem string) {
	if script == "" {
		return ""
	}
	text := continuedComment.ReplaceAllString(script, "$1")
	file, err := syntax.NewParser(syntax.Variant(syntax.LangBash)).Parse(strings.NewReader(text), "")
	invalid, isInvalid := errors.AsType[syntax.ParseError](err)
	if isInvalid && isAboutStructure(invalid.Text) && !isReadDifferently(script) {
		return fmt.Sprintf("with a syntax error in its line %d: %s", invalid.Pos.Line(), invalid.Text)
	}
	if err != nil {
		return ""
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		if call, isCall := node.(*syntax.CallExpr); isCall && len(call.Args) > 0 {
			problem = cmp.Or(problem, checkCommand(call.Args[0]))
		}
		_, isSubstitution := node.(*syntax.CmdSubst) // It may be a variable that the kubelet replaces.
		return !isSubstitution
	})
	return problem
}

func checkCommand(name *syntax.Word) string {
	if text, isText := name.Parts[0].(*syntax.Lit); isText && option.MatchString(text.Value) {
		const format = "whose line %d runs the option %s as a command; join it to the line before"
		return fmt.Sprintf(format, name.Pos().Line(), option.FindString(text.Value))
	}
	return ""
}
