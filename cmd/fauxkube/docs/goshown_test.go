package docs

import (
	"regexp"
	"slices"
	"strings"
)

// form is a way in which a page shows Go.
type form int

const (
	// code is a block, or text in backticks that is more than a name.
	code form = iota
	// qualified is a name after its package, type or variable, such as scenarios.Options.Seed.
	qualified
	// bare is an exported name alone, on a page about Go.
	bare
)

// shown is a piece of Go in a page.
type shown struct {
	form form
	text string
	page string
	line int
}

var (
	backticks = regexp.MustCompile("`([^`]+)`")
	// selector matches an exported name, and captures the word before its dot. It does not match a placeholder, as in pool.NAME.
	selector      = regexp.MustCompile(`(?:^|[^\w./-])([a-zA-Z]\w*)\.[A-Z]\w*[a-z]`)
	qualifiedName = regexp.MustCompile(`^\*?(\w+(?:\.\w+)+)$`)
	bareName      = regexp.MustCompile(`^[A-Z]\w*[a-z]\w*$`)
	titleWithGo   = regexp.MustCompile(`^# .*\bGo\b`)
	// membersHeading matches the first row of a table of a type's fields or methods, and captures the type.
	membersHeading = regexp.MustCompile("^\\| [^|`]*(?:field|method)[^|`]* of `(\\w+\\.[A-Z]\\w*)` \\|")
	// omissions replaces what a sample leaves to the reader.
	omissions = strings.NewReplacer("{...}", "{}", "{ BODY }", "{}")
)

// notOurs has the packages and names of other projects that the manual mentions in its sentences.
var notOurs = []string{"ctrl", "http", "manager", "os", "rest", "time", "tls", "unix", "TestMain"}

// shownIn returns all Go in the text of a page.
func shownIn(page, text string) (all []shown) {
	var block *shown
	var isInBlock bool
	var owner string // It is the type whose members the current table lists.
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r", ""), "\n") {
		at := shown{page: page, line: i + 1}
		language, isFence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case isFence:
			if block != nil {
				all, block = append(all, *block), nil
			} else if language == "go" {
				block = &shown{page: page, line: at.line + 1}
			}
			isInBlock = !isInBlock
		case block != nil:
			block.text += line + "\n"
		case !isInBlock:
			if heading := membersHeading.FindStringSubmatch(line); heading != nil {
				owner = heading[1]
			} else if !strings.HasPrefix(line, "|") {
				owner = ""
			} else if owner != "" {
				var members string
				members, line, _ = strings.Cut(line[1:], "|")
				for _, m := range backticks.FindAllStringSubmatch(members, -1) {
					all = append(all, at.with(qualified, owner+"."+m[1]))
				}
			}
			all = append(all, at.inProse(line, titleWithGo.MatchString(text))...)
		}
	}
	return all
}

func (s shown) with(f form, text string) shown {
	s.form, s.text = f, text
	return s
}

// inProse returns the Go in the backticks of the line at s. On other pages than those about Go, a bare name is a word of Kubernetes.
func (s shown) inProse(line string, isAboutGo bool) (all []shown) {
	for _, m := range backticks.FindAllStringSubmatch(line, -1) {
		text := m[1]
		isOurs := func(m []string) bool { return !slices.Contains(notOurs, m[1]) }
		switch {
		case isAboutGo && bareName.MatchString(text) && !slices.Contains(notOurs, text):
			all = append(all, s.with(bare, text))
		case !slices.ContainsFunc(selector.FindAllStringSubmatch(text, -1), isOurs):
		case qualifiedName.MatchString(text):
			all = append(all, s.with(qualified, strings.TrimPrefix(text, "*")))
		default:
			all = append(all, s.with(code, omissions.Replace(text)))
		}
	}
	return all
}
