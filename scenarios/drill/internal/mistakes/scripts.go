package mistakes

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/fauxkube/fauxkube/reports"
)

var (
	shells = []string{"sh", "ash", "bash", "dash", "shell"}
	// takesScript matches the options of a shell that contain -c.
	takesScript = regexp.MustCompile(`^-[a-z]*c[a-z]*$`).MatchString
	option      = regexp.MustCompile(`^--?[a-zA-Z][\w-]*`)
)

// script returns the text that the container gives to a shell, or "". The kubelet makes one dollar sign of two.
func (c *container) script() string {
	words := slices.Concat(c.Command, c.Args)
	i := slices.IndexFunc(words, takesScript)
	isShell := func(word string) bool { return slices.Contains(shells, path.Base(word)) }
	if i < 0 || i+1 == len(words) || !slices.ContainsFunc(words[:i], isShell) || strings.HasPrefix(words[i+1], "-") {
		return ""
	}
	return strings.ReplaceAll(words[i+1], "$$", "$")
}

// brokenScript returns a mistake if a shell cannot run the container's script as it is meant, and could run the old one.
func (c *container) brokenScript(old *container) []Mistake {
	problem := checkScript(c.script())
	if problem == "" || checkScript(old.script()) != "" {
		return nil
	}
	return []Mistake{{Object: c.workload, Others: []reports.Ref{c.workload}, Text: "has a script in container " + c.Name + " " + problem}}
}

// checkScript returns the end of a mistake's text, or "".
func checkScript(script string) (problem string) {
	file, err := syntax.NewParser(syntax.Variant(syntax.LangBash)).Parse(strings.NewReader(script), "")
	if invalid, isInvalid := errors.AsType[syntax.ParseError](err); isInvalid && !strings.Contains(script, "<<") {
		// A shell accepts a here-document without its end, which the parser refuses.
		return fmt.Sprintf("with a syntax error in its line %d: %s", invalid.Pos.Line(), invalid.Text)
	}
	if err != nil {
		return ""
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		if call, isCall := node.(*syntax.CallExpr); isCall && problem == "" && len(call.Args) > 0 {
			problem = checkCommand(call.Args[0])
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
