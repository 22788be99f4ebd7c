package chartfiles

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template/parse"
)

// helm does not say which parts of a template it has executed. A part is executed if a call of fail at its start fails the chart.

// Branch is the body of an if, else, with, range or define.
type Branch struct {
	// Line is its first edited line.
	Line int
	// start is the offset at which an action can be inserted.
	start int
}

// EditedBranches returns the branches of a template that directly have a new line, or that have lost one.
// It returns none if the template cannot be parsed.
func EditedBranches(old, present string) []Branch {
	return search(present, touchedLines(old, present)).found
}

func search(text string, edited map[int]bool) branchSearch {
	const whole = "\x00"
	tree := parse.New(whole)
	tree.Mode = parse.SkipFuncCheck
	trees := map[string]*parse.Tree{}
	if _, err := tree.Parse(text, "", "", trees); err != nil {
		return branchSearch{}
	}
	s := branchSearch{text: text, edited: edited}
	for _, name := range slices.Sorted(maps.Keys(trees)) {
		found := len(s.found) + len(s.conditions)
		s.visit(trees[name].Root, name != whole)
		if name != whole && len(s.found)+len(s.conditions) > found {
			s.definitions = append(s.definitions, name)
		}
	}
	slices.SortFunc(s.found, func(a, b Branch) int { return a.start - b.start })
	return s
}

type branchSearch struct {
	text   string
	edited map[int]bool
	found  []Branch
	// conditions are those that are edited, or that decide about an edited branch.
	conditions []string
	// definitions are the names of the edited ones.
	definitions []string
}

// chainedElse matches an action such as "else if". The parser makes it a branch, but the text has no place for its start.
var chainedElse = regexp.MustCompile(`^\{\{-?\s*else\b`)

func (s *branchSearch) visit(list *parse.ListNode, isBranch bool) {
	if list == nil || len(list.Nodes) == 0 {
		return
	}
	first := 0
	for _, node := range list.Nodes {
		if first == 0 {
			first = s.editedLineOf(node)
		}
		if branches := branchesOf(node); branches != nil {
			s.visitBoth(branches)
		}
	}
	if start := s.startOf(list.Nodes[0]); isBranch && first > 0 && !chainedElse.MatchString(s.text[start:]) {
		s.found = append(s.found, Branch{Line: first, start: start})
	}
}

func (s *branchSearch) visitBoth(branches *parse.BranchNode) {
	found := len(s.found) + len(s.conditions)
	s.visit(branches.List, true)
	s.visit(branches.ElseList, true)
	if len(s.found)+len(s.conditions) > found || s.editedLineOf(branches) > 0 {
		s.conditions = append(s.conditions, branches.Pipe.String())
	}
}

func branchesOf(node parse.Node) *parse.BranchNode {
	switch node := node.(type) {
	case *parse.IfNode:
		return &node.BranchNode
	case *parse.WithNode:
		return &node.BranchNode
	case *parse.RangeNode:
		return &node.BranchNode
	}
	return nil
}

func (s *branchSearch) startOf(node parse.Node) int {
	if node.Type() == parse.NodeText {
		return int(node.Position())
	}
	return strings.LastIndex(s.text[:node.Position()], "{{")
}

// editedLineOf returns the first edited line of a text, or the line of an action if that is edited, or 0.
func (s *branchSearch) editedLineOf(node parse.Node) int {
	first := 1 + strings.Count(s.text[:node.Position()], "\n")
	content := "action"
	if text, isText := node.(*parse.TextNode); isText {
		content = string(text.Text)
	}
	for i, line := range strings.Split(content, "\n") {
		if s.edited[first+i] && strings.TrimSpace(line) != "" {
			return first + i
		}
	}
	return 0
}

const markerText = "fauxkube reached branch "

var marker = regexp.MustCompile(markerText + `(\d+)`)

// Unreached returns the branches of a template that a chart does not execute. render renders the chart with another text for that
// template. It is called once, and once more for each branch that is executed. If it fails for another reason, that error is returned.
func Unreached(text string, branches []Branch, render func(text string) error) ([]Branch, error) {
	for branches = slices.Clone(branches); len(branches) > 0; {
		err := render(withMarkers(text, branches))
		if err == nil {
			break
		}
		match := marker.FindStringSubmatch(err.Error()) //wording:allow The text is that of withMarkers.
		i := slices.IndexFunc(branches, func(b Branch) bool { return match != nil && match[1] == strconv.Itoa(b.start) })
		if i < 0 {
			return nil, err
		}
		branches = slices.Delete(branches, i, i+1)
	}
	return branches, nil
}

func withMarkers(text string, branches []Branch) string {
	for _, b := range slices.Backward(branches) {
		text = text[:b.start] + `{{ fail "` + markerText + strconv.Itoa(b.start) + `" }}` + text[b.start:]
	}
	return text
}
