package steps

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// Kubectl is a step that runs kubectl commands, one after the other. The step's Manifest is their standard input.
type Kubectl struct{ format.Commands }

// Field implements format.Action.
func (Kubectl) Field() string { return "kubectl" }

// Description implements format.Action.
func (Kubectl) Description() string {
	return "Run a kubectl command, written without the word kubectl. A list of commands runs in order."
}

// Validate implements format.Action.
func (k Kubectl) Validate(report func(field, format string, args ...any)) {
	if len(k.Commands) == 0 {
		report("", "want a command")
	}
}

// isBuiltIn reports whether a group that is not served is one of Kubernetes' own.
func isBuiltIn(apiVersion string) bool {
	group, _, _ := strings.Cut(apiVersion, "/")
	return slices.Contains([]string{
		"apiextensions.k8s.io", "apiregistration.k8s.io", "admissionregistration.k8s.io", "certificates.k8s.io",
		"flowcontrol.apiserver.k8s.io", "resource.k8s.io",
	}, group)
}

func (k Kubectl) prepare(p *Preparation, step *Planned) (Operation, error) {
	stdin := []byte(step.Manifest)
	if step.Manifest == "" {
		stdin = nil
	}
	files := kubectl.Files{
		Read: p.ReadBinary, Noted: p.NoteOnce, Minor: p.Cluster.Minor,
		Stdin: stdin, SkipUnknownKinds: p.Scenario.SkipUnknownKinds, SkipKinds: p.Scenario.Spec.AcceptInactive,
		FromCluster: p.Scenario.FromCluster, Resources: p.Resources, Assumed: p.AddOns.assume,
		Skipped: func(file string, kind *api.ErrNotServed, document map[string]any) {
			step.Unserved = append(step.Unserved, document)
			p.Skipped = append(p.Skipped, fmt.Sprintf("%v (%s)", kind, file))
			p.SkippedKinds = append(p.SkippedKinds, kind)
			p.undefined = append(p.undefined, kind)
			if !slices.Contains(p.CustomKinds, kind.Kind) && !isBuiltIn(kind.APIVersion) {
				p.CustomKinds = append(p.CustomKinds, kind.Kind)
			}
		},
	}
	var problems []error
	var all Commands
	used := false
	for _, line := range k.Commands {
		c, err := kubectl.Parse(line, files)
		if err == nil {
			used = used || c.ReadsStdin()
			c, err = p.variation.Command(step.ID, c)
		}
		if err == nil && c == nil { // An experiment leaves out all of its objects.
			continue
		}
		if err == nil && !c.IsDryRun() {
			err = c.Count(&p.totals)
		}
		if err != nil {
			problems = append(problems, p.CommandProblem(step, err))
			continue
		}
		all = append(all, c)
		if !c.IsDryRun() {
			p.AddOns.add(step, c)
		}
		p.managedFields = p.managedFields || c.UsesManagedFields()
	}
	isDefined := func(e *api.ErrNotServed) bool { return kubectl.IsDefined(e, p.Resources) }
	if i := slices.IndexFunc(p.undefined, isDefined); i >= 0 {
		late := fmt.Errorf("this defines the kind %s, which an earlier command uses: the definition must come first", p.undefined[i].Kind)
		problems = append(problems, p.Problem(step.Line, step.Field+".kubectl", late))
		p.undefined = slices.DeleteFunc(p.undefined, isDefined)
	}
	if len(problems) == 0 && stdin != nil && !used {
		return nil, p.Problem(step.ManifestLine, step.Field+".manifest", errors.New("no command reads it with -f -"))
	}
	if step.Role == format.RoleRecreate {
		return recreating{all}, errors.Join(problems...)
	}
	return all, errors.Join(problems...)
}

// CommandProblem is an error about a command; what is wrong in the step's own manifest is found in the scenario's file.
func (p *Preparation) CommandProblem(step *Planned, err error) error {
	var problems []error
	for _, leaf := range Leaves(err) {
		var inline *format.Error
		if !errors.As(leaf, &inline) || inline.File != "-" {
			return p.Problem(step.Line, step.Field+".kubectl", err)
		}
		problems = append(problems, &format.Error{
			File: p.Scenario.File, Line: step.ManifestLine + inline.Line, Field: step.Field + ".manifest", What: inline.What,
			Cause: inline.Cause,
		})
	}
	return errors.Join(problems...)
}

// Commands are the parsed command lines of a step.
type Commands []*kubectl.Command

// Timeout returns the shortest time for which one of the commands waits, or 0 if none has a limit.
func (all Commands) Timeout() (least time.Duration) {
	for _, c := range all {
		if t := c.Timeout(); t > 0 && (least == 0 || t < least) {
			least = t
		}
	}
	return least
}

func (all Commands) String() string {
	lines := make([]string, 0, len(all))
	for _, c := range all {
		lines = append(lines, "kubectl "+strings.TrimPrefix(c.Line, "kubectl "))
	}
	return strings.Join(lines, "; ")
}

func (all Commands) Disturbs() bool {
	return slices.ContainsFunc(all, func(c *kubectl.Command) bool { return !c.OnlyLooks() })
}

// Perform runs the commands in order, within the step's time limit.
func (all Commands) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	var outputs []string
	run := func() error {
		for i, c := range all {
			failed := failedWebhookCalls(r.Cluster())
			output, err := RunCommand(r, t, c, &s.Progress)
			isTransient := func() bool {
				webhookFailed := apierrors.IsInternalError(err) && failedWebhookCalls(r.Cluster()) > failed
				return mayPass(err, c) || lacksNode(r.Cluster(), err, c) || webhookFailed || s.Unit != "" && lostRace(err, c)
			}
			for s.Retry && isTransient() && t.Err() == nil {
				t.Sleep(retryPause)
				failed = failedWebhookCalls(r.Cluster())
				before := err
				output, err = RunCommand(r, t, c, &s.Progress)
				err = errors.Join(slices.DeleteFunc(Leaves(err), c.AlreadyDone)...)
				if errors.Is(err, kubectl.ErrNoAnswer) { // The step's time has cut this attempt short. The one before says more.
					err = before
				}
			}
			s.recordCommand(i)
			addQuotesOfCommand(freetext.QuotesOf(r.Simulation()), output, err)
			if output != "" {
				outputs = append(outputs, output)
			}
			if err != nil {
				if !s.Retry && r.Work().plan.Scenario.FromCluster && apierrors.IsInternalError(err) &&
					failedWebhookCalls(r.Cluster()) > failed {
					s.Notes = append(s.Notes, webhookAdvice(len(r.Cluster().Containers().RegisteredControllers()) > 0))
				}
				reason, objects := s.Progress.Problem(err)
				if reason == reports.ReasonUnknown && t.Err() != nil {
					reason = reports.ReasonTimedOut
				}
				return &stepError{error: fmt.Errorf("kubectl %s: %w", shortLine(c), err), reason: reason, objects: objects}
			}
		}
		return nil
	}
	var err error
	if s.Within == 0 {
		err = run()
	} else if !t.Within(s.Within.Duration(), func() { err = run() }) {
		late := fmt.Errorf("not done within %v", s.Within)
		if err != nil {
			late = fmt.Errorf("%w: %w", late, err)
		}
		err = late
	}
	return strings.Join(outputs, "\n"), err
}

// addQuotesOfCommand adds the objects that a command has printed, and those that its errors quote.
func addQuotesOfCommand(quotes *freetext.Quotes, output string, err error) {
	if strings.Contains(output, "apiVersion") {
		quotes.Add(output, func() string { return freetext.MaskManifests(output) })
	}
	if err == nil {
		return
	}
	for _, leaf := range Leaves(err) {
		quotes.AddRefusal(leaf)
	}
}

// shortLine is a command line for an error. It leaves out a long list of files, which would push the cause out of a report.
func shortLine(c *kubectl.Command) string {
	line := strings.TrimPrefix(c.Line, "kubectl ")
	//wording:allow It only shortens the line for display.
	if parts := strings.Split(line, " -f "); len(parts) > 3 {
		return parts[0] + " -f " + parts[1] + " ..."
	}
	return line
}

// recordCommand records what the step's command with an index has done.
func (s *Step) recordCommand(index int) {
	p := &s.Progress
	s.Touched = append(s.Touched, p.Touched()...)
	note := func(code reports.Code, text string) {
		s.Notes = append(s.Notes, reports.Note{
			Kind: reports.Remark, Code: code, Subject: fmt.Sprintf("%s/%d", s.ID, index), Objects: p.Touched(),
			Message: fmt.Sprintf("step %s: %s", s.Title(), text),
		})
	}
	for _, line := range p.Unchanged() {
		note(CodeChangedNothing, line)
	}
	if line := p.Unmatched(); line != "" {
		note("nothing-found", line)
	}
}

func webhookAdvice(hasPrograms bool) reports.Note {
	text := "if the webhook's pods were still starting, --retry applies the manifests again until they answer"
	if !hasPrograms {
		text += "; to run an operator's own code, use fauxkube build and --program IMAGE=FILE"
	}
	return reports.Note{Kind: reports.Remark, Code: "webhook-retry", Message: text}
}

// failedWebhookCalls counts the calls so far whose failure has refused a request.
func failedWebhookCalls(in *cluster.Cluster) (n int64) {
	for _, use := range in.WebhookUses() {
		n += use.Failed - use.Unchecked
	}
	return n
}

// recreating is a step with a dry run of an update, and a deletion that follows only if the API server refuses the update as invalid.
type recreating struct{ Commands }

func (c recreating) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	if _, err := c.Commands[:1].Perform(r, t, s); !apierrors.IsInvalid(err) {
		return "", nil // The step that writes the object reports other errors.
	}
	return c.Commands[1:].Perform(r, t, s)
}
