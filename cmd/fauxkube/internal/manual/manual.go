// Package manual finds the topics of the manual, and formats them for a terminal.
//
// A topic is a page, or the section of a page from a line "<!-- topic: NAME -->" up to the next such line. Sections keep the names of
// pages that earlier releases had.
package manual

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Page is a page or a section. Text is its Markdown, including the title.
type Page struct {
	Topic, Title, Text string
}

// Manual has the pages, sorted by topic.
type Manual []Page

// Read reads a folder of files named TOPIC.md.
func Read(folder fs.FS) (m Manual, _ error) {
	files, err := fs.Glob(folder, "*.md")
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		data, err := fs.ReadFile(folder, file)
		if err != nil {
			return nil, err
		}
		text := strings.ReplaceAll(string(data), "\r\n", "\n")
		m = append(m, Page{strings.TrimSuffix(file, ".md"), titleOf(text), text})
	}
	return m, nil
}

func titleOf(text string) string {
	heading, _, _ := strings.Cut(text, "\n")
	return strings.TrimLeft(heading, "# ")
}

// Topics returns the pages, and then the sections that have a name.
func (m Manual) Topics() []Page {
	all := slices.Clone(m)
	for _, p := range m {
		for _, section := range strings.Split(p.Text, "\n<!-- topic: ")[1:] {
			name, text, _ := strings.Cut(section, " -->")
			text = strings.TrimSpace(text)
			all = append(all, Page{name, titleOf(text), fmt.Sprintf("%s\n\nThis is a section of the page %q (fauxkube help %s.md).\n", text, p.Title, p.Topic)})
		}
	}
	return all
}

// Find returns the topic with a name, which may end in .md.
func (m Manual) Find(name string) (_ Page, found bool) {
	for _, p := range m.Topics() {
		if p.Topic == strings.TrimSuffix(name, ".md") {
			return p, true
		}
	}
	return Page{}, false
}

var parts = []struct{ title, topics string }{
	{"Start", "tutorial manifests findings terms"},
	{"Suites in CI", "scenarios expectations traffic admission project ci"},
	{"Bugs and faults", "faults drill hunt"},
	{"Schedulers and autoscalers", "compare jobs schedulers gpu kueue autoscaling"},
	{"Performance", "reports benchmarks"},
	{"Your cluster", "twin fit"},
	{"Your code", "services operators serve go properties"},
	{"How close it is to Kubernetes", "control-plane simulated accuracy"},
	{"Reference", "fields flags codes upgrading index"},
}

// Contents lists the pages by part. Those that belong to no part have the exact rules, and come last.
func (m Manual) Contents() string {
	var text strings.Builder
	list := func(title string, pages []Page) {
		if len(pages) > 0 {
			text.WriteString(title + ":\n")
		}
		for _, p := range pages {
			fmt.Fprintf(&text, "  %-22s %s\n", p.Topic, p.Title)
		}
	}
	rest := slices.Clone(m)
	for _, part := range parts {
		var pages []Page
		for topic := range strings.FieldsSeq(part.topics) {
			if i := slices.IndexFunc(rest, func(p Page) bool { return p.Topic == topic }); i >= 0 {
				pages = append(pages, rest[i])
				rest = slices.Delete(rest, i, i+1)
			}
		}
		list(part.title, pages)
	}
	list("Exact rules", rest)
	return text.String()
}

// ForTerminal returns the text without HTML comments. A link to another page becomes the command that prints that page, and a link to
// another file becomes its path in the repository.
func (p Page) ForTerminal() string {
	text := regexp.MustCompile(`(?m)^<!--.*-->\n\n?`).ReplaceAllString(p.Text, "")
	link := regexp.MustCompile(`\[([^\[\]]+)\]\(([\w./-]*)(#[\w-]+)?\)`)
	return link.ReplaceAllStringFunc(text, func(match string) string {
		parts := link.FindStringSubmatch(match)
		label, file := parts[1], parts[2]
		switch {
		case file == "":
			return label
		case strings.Contains(file, "/"):
			return fmt.Sprintf("%s (%s)", label, path.Join("cmd/fauxkube/docs", file))
		}
		return fmt.Sprintf("%s (fauxkube help %s)", label, strings.TrimSuffix(file, ".md"))
	})
}
