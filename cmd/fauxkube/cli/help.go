package cli

import (
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/docs"
)

const helpLong = `Print the help of a command, or a page of the manual. Without an argument, list the commands and the topics.

If a name is both a command and a topic, the command's help is followed by the page. "fauxkube NAME --help" prints
only the command's help, and "fauxkube help NAME.md" only the page.`

// helpCommand replaces cobra's own, which knows only commands.
func (a *app) helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "help [COMMAND | TOPIC]",
		Short:             "Print the help of a command, or a page of the manual",
		Long:              helpLong,
		Example:           "  fauxkube help faults\n  fauxkube help etcd snapshot",
		ValidArgsFunction: completeHelp,
		RunE:              func(c *cobra.Command, args []string) error { return help(a.out, c.Root(), args) },
	}
}

func help(w io.Writer, root *cobra.Command, args []string) error {
	pages, err := manual()
	if err != nil {
		return err
	}
	command, _, _ := root.Find(args) // Without a match, this is the root.
	topic := slices.IndexFunc(pages, func(p manualPage) bool { return len(args) == 1 && p.topic == strings.TrimSuffix(args[0], ".md") })
	hasHelp := len(args) == 0 || command != root
	if !hasHelp && topic < 0 {
		return fmt.Errorf("unknown command or topic %q; `fauxkube help` lists them", strings.Join(args, " "))
	}
	var text strings.Builder
	if hasHelp {
		command.InitDefaultHelpFlag()
		if err := command.Help(); err != nil {
			return err
		}
	}
	if len(args) == 0 {
		text.WriteString("\nTopics of the manual, for \"fauxkube help TOPIC\":\n")
		for _, p := range pages {
			fmt.Fprintf(&text, "  %-14s %s\n", p.topic, p.title)
		}
	}
	if topic >= 0 {
		if hasHelp {
			text.WriteString("\n")
		}
		text.WriteString(pages[topic].forTerminal())
	}
	_, err = io.WriteString(w, text.String())
	return err
}

// completeHelp offers the subcommands of what has been typed, and the topics as the first argument.
func completeHelp(c *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	pages, err := manual()
	parent, rest, _ := c.Root().Find(args)
	if err != nil || len(rest) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []string
	var completions []cobra.Completion
	offer := func(name, description string) {
		if strings.HasPrefix(name, prefix) && !slices.Contains(names, name) {
			names, completions = append(names, name), append(completions, cobra.CompletionWithDesc(name, description))
		}
	}
	for _, command := range parent.Commands() {
		if command.IsAvailableCommand() {
			offer(command.Name(), command.Short)
		}
	}
	if len(args) == 0 {
		for _, p := range pages {
			offer(p.topic, p.title)
		}
	}
	return completions, cobra.ShellCompDirectiveNoFileComp
}

// manualPage is a page of the manual. text is its Markdown, including the title.
type manualPage struct {
	topic, title, text string
}

// manual returns the pages, sorted by topic.
func manual() ([]manualPage, error) {
	files, err := fs.ReadDir(docs.Pages, ".")
	if err != nil {
		return nil, err
	}
	var pages []manualPage
	for _, file := range files {
		text, err := docs.Pages.ReadFile(file.Name())
		if err != nil {
			return nil, err
		}
		pages = append(pages, newManualPage(file.Name(), string(text)))
	}
	return pages, nil
}

func newManualPage(file, text string) manualPage {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	heading, _, _ := strings.Cut(text, "\n")
	return manualPage{topic: strings.TrimSuffix(file, ".md"), title: strings.TrimPrefix(heading, "# "), text: text}
}

// forTerminal returns the text without HTML comments. A link to another page becomes the command that prints that page, and a link to
// another file becomes its path in the repository.
func (p manualPage) forTerminal() string {
	text := regexp.MustCompile(`(?m)^<!--.*-->\n\n?`).ReplaceAllString(p.text, "")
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
