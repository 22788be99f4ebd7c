package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/docs"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/manual"
)

const helpLong = `Print the help of a command, a page of the manual, or the meaning of a code in a result.
Without an argument, list the commands and the topics.

If a name is both a command and a topic, the command's help is followed by the page. "fauxkube NAME --help" prints
only the command's help, and "fauxkube help NAME.md" only the page.`

// helpCommand replaces cobra's own, which knows only commands.
func helpCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:               "help [COMMAND | TOPIC | CODE]",
		Short:             "Print the help of a command, or a page of the manual",
		Long:              helpLong,
		Example:           "  fauxkube help faults\n  fauxkube help etcd snapshot\n  fauxkube help drill-lost-requests",
		ValidArgsFunction: completeHelp,
		RunE:              func(c *cobra.Command, args []string) error { return help(a.out, c.Root(), args) },
	}
}

func help(w io.Writer, root *cobra.Command, args []string) error {
	pages, err := manual.Read(docs.Pages)
	if err != nil {
		return err
	}
	command, _, _ := root.Find(args) // Without a match, this is the root.
	topic, isTopic := pages.Find(strings.Join(args, " "))
	hasHelp := len(args) == 0 || command != root
	if !hasHelp && !isTopic {
		topic, isTopic = pages.Explain(strings.Join(args, " "))
	}
	if !hasHelp && !isTopic {
		const format = "unknown command or topic %q; `fauxkube help` lists them, and `fauxkube help codes` the codes"
		return fmt.Errorf(format, strings.Join(args, " "))
	}
	var text strings.Builder
	if hasHelp {
		command.InitDefaultHelpFlag()
		if err := command.Help(); err != nil {
			return err
		}
	}
	if len(args) == 0 {
		text.WriteString("\nTopics of the manual, for \"fauxkube help TOPIC\":\n\n" + pages.Contents())
	}
	if isTopic {
		if hasHelp {
			text.WriteString("\n")
		}
		text.WriteString(topic.ForTerminal())
	}
	_, err = io.WriteString(w, text.String())
	return err
}

// completeHelp offers the subcommands of what has been typed, and the topics as the first argument.
func completeHelp(c *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	pages, err := manual.Read(docs.Pages)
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
		for _, p := range pages.Topics() {
			offer(p.Topic, p.Title)
		}
	}
	return completions, cobra.ShellCompDirectiveNoFileComp
}
