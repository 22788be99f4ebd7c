package kubectl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
	"github.com/fauxkube/fauxkube/sim"
)

// Command is a parsed command line.
type Command struct {
	// Line is the line as written.
	Line string

	verb    *verb
	args    []string
	options options
	// objects are what the manifests hold, read when the command was parsed.
	objects []Manifest
	// resources are those that the command may name: what the manifests so far define, and what the cluster serves once it runs.
	resources *api.Table
	// definesFirst says that apply waits for definitions before it applies custom objects: see Files.FromCluster.
	definesFirst bool
}

// options are the flags; each verb takes some of them.
type options struct {
	namespace       string
	files           []string
	recursive       bool
	kustomization   string
	selector        string
	all             bool
	replicas        int
	currentReplicas int
	min, max        int32
	cpuPercent      int32
	cpu, memory     string
	patch           string
	patchType       string
	subresource     string
	overwrite       bool
	force           bool
	gracePeriod     int64
	wait            bool
	timeout         time.Duration
	ignoreNotFound  bool
	cascade         string
	toRevision      int64
	ignoreDaemonSet bool
	deleteEmptyDir  bool
	disableEviction bool
	conditions      []string
	images          []string
	literals        []string
	tcp             []string
	clusterIP       string
	externalName    string
	from            string
	env             []string
	labels          map[string]string
	restart         string
	command         bool
	port            string
	containerPort   int32
	hard            map[string]string
	targetPort      string
	protocol        string
	name            string
	serviceType     string
	requests        map[string]string
	limits          map[string]string
	container       string
	target          string
	profile         string
	stdin           bool
	tty             bool
	quiet           bool
	output          string
	fieldSelector   string
	allNamespaces   bool
	showLabels      bool
	labelColumns    []string
	noHeaders       bool
	sortBy          string
	showEvents      bool
	// eventsAsked says that showEvents was given.
	eventsAsked func() bool
	// takesAll says that the verb has the flags -l and --all.
	takesAll bool

	serverSide        bool
	forceConflicts    bool
	dryRun            string
	fieldManager      string
	showManagedFields bool

	as       string
	asGroups []string
}

// verb is one subcommand.
type verb struct {
	name  string
	flags func(*pflag.FlagSet, *options)
	// usage says what the arguments are; want checks their number.
	usage string
	least int
	run   func(*execution) error
	// looks says that the verb reads objects through the execution's reader, and does nothing else.
	looks bool
	// isEdit, if not nil, recognises the arguments that follow the names, such as KEY=VALUE.
	isEdit func(arg string) bool
}

// execution is one command on its way.
type execution struct {
	*Command
	task   *sim.Task
	client *client.Client
	// reader is what verbs that only look read from.
	reader show.Reader
	out    strings.Builder
	*Progress
}

// Progress shows what a running command is waiting for. The zero value is ready for use.
type Progress struct {
	// pending, if set, says what the command is waiting for and how that stands.
	pending func() *waitError
	// unmet has what the command waits for, and what it has waited for in vain.
	unmet []Awaited
	// unchanged has a line for each object that the command has left as it was.
	unchanged []string
	// touched are the objects that the command has acted on, and failed those of them for which it has an error.
	touched, failed []reports.Ref
	unmatched       string
}

// Unchanged returns a line for each object that the last command was to change, and that was as wanted already.
func (p *Progress) Unchanged() []string { return p.unchanged }

// Pending says what the command is waiting for, or "" if it isn't known.
func (p *Progress) Pending() string {
	if p.pending == nil {
		return ""
	}
	return p.pending().text
}

func (e *execution) printf(format string, args ...any) { fmt.Fprintf(&e.out, format+"\n", args...) }

// Files provides the manifests that -f and -k name.
type Files struct {
	// Read returns a file's content; paths are as written in the command.
	Read func(path string) ([]byte, error)
	// Stdin is what -f - reads; nil if there is nothing.
	Stdin []byte
	// SkipUnknownKinds leaves out objects whose kind is not served, SkipKinds those of the kinds named. Skipped gets each of them.
	SkipUnknownKinds bool
	SkipKinds        []string
	Skipped          func(file string, kind *api.ErrNotServed, object map[string]any)
	// Noted, if set, gets the notes about what was ignored in files and folders.
	Noted func(...reports.Note)
	// Generated says that kustomize or helm wrote the text. Errors then name objects instead of lines.
	Generated bool
	// Lenient drops unknown fields with a note, as an installation by Helm 3 does.
	Lenient bool
	// Assumed, if set, allows the kinds of known add-ons without a definition. It gets each kind that is defined for that reason.
	Assumed func(*addons.Kind)
	// FromCluster takes objects as a cluster shows them: see the function of that name.
	FromCluster bool
	// Resources are what manifests may hold. The definitions in them are added. Nil means the built-in ones.
	Resources *api.Table
	// Minor is the minor version of Kubernetes; 0 is the default. Fields that it has and our types lack are dropped with a note.
	Minor int
}

func (f *Files) resources() *api.Table {
	if f.Resources == nil {
		f.Resources = api.NewTable()
	}
	return f.Resources
}

func (f *Files) skips(e *api.ErrNotServed) bool {
	if IsDefined(e, f.resources()) { // Only the version is wrong, and a real cluster would refuse that.
		return false
	}
	if served := e.Served(); served != nil && !served.OnDemand { // Scenarios may name these kinds, which were not always served.
		// Without its Deployments, in a version that was removed, an application would seem to work.
		return f.SkipUnknownKinds && !served.HasReplicas()
	}
	return f.SkipUnknownKinds || slices.ContainsFunc(f.SkipKinds, func(k string) bool { return strings.EqualFold(k, e.Kind) })
}

// IsDefined reports whether a CustomResourceDefinition has the kind, in any version.
func IsDefined(e *api.ErrNotServed, resources *api.Table) bool {
	group, _, _ := strings.Cut(e.APIVersion, "/")
	return slices.ContainsFunc(resources.Resources(), func(r *api.Resource) bool { return r.Custom && r.Group == group && r.Kind == e.Kind })
}

// Parse parses a command line, with or without a leading "kubectl", and reads its manifests. Errors say what is allowed.
func Parse(line string, files Files) (*Command, error) {
	words, err := Split(line)
	if err != nil {
		return nil, err
	}
	if len(words) > 0 && words[0] == "kubectl" {
		words = words[1:]
	}
	return parse(line, words, files)
}

// ParseWords parses what follows "kubectl" once a shell has split it.
func ParseWords(words []string, files Files) (*Command, error) {
	return parse(strings.Join(words, " "), words, files)
}

func parse(line string, words []string, files Files) (_ *Command, err error) {
	// Global flags may stand before the verb, as in -n shop apply: move them behind it.
	words = verbFirst(words)
	v, rest := lookup(words)
	if v == nil {
		return nil, fmt.Errorf("kubectl %s: not one of the commands that are simulated: %s", line, strings.Join(Verbs(), ", "))
	}
	c := &Command{Line: line, verb: v, resources: files.resources(), definesFirst: files.FromCluster}
	flags := pflag.NewFlagSet(v.name, pflag.ContinueOnError)
	flags.SetOutput(&strings.Builder{})
	flags.Usage = func() {}
	c.addFlags(flags)
	impersonationFlags(flags, &c.options)
	err = flags.Parse(rest)
	// What cannot be created has flags that are unknown, too.
	if err = cmp.Or(c.checkCreate(flags.Args()), err); err != nil {
		return nil, fmt.Errorf("kubectl %s: %v", line, err)
	}
	if stream.Overflow([]byte(c.options.patch), format.MaxFileBytes) > 0 {
		return nil, fmt.Errorf("kubectl %s: the aliases in the patch expand it to more than %d MiB", v.name, format.MaxFileBytes>>20)
	}
	c.args = flags.Args()
	c.definesFirst = c.definesFirst && c.options.fieldManager == "" // Other tools write definitions like any object.
	if err := cmp.Or(c.checkManagerFlags(), c.checkAuth()); err != nil {
		return nil, fmt.Errorf("kubectl %s: %w", line, err)
	}
	before := len(c.args)
	if dash := flags.ArgsLenAtDash(); dash >= 0 {
		before = dash
	}
	if v.name == "create" && before < len(c.args) && !c.createsWithCommand(before) {
		return nil, fmt.Errorf("kubectl %s: only create deployment NAME and create job NAME take a command after --", line)
	}
	if flags.Changed("from-literal") && len(c.surplus(before)) > 0 { // The error must not repeat a part of the value.
		return nil, fmt.Errorf("kubectl %s: too many arguments: put quotes around a value of --from-literal that has spaces", line)
	}
	if extra := c.surplus(before); len(extra) > 0 {
		return nil, fmt.Errorf("kubectl %s: nothing takes %q: want kubectl %s %s, and each command by itself", line, strings.Join(extra, " "), v.name, v.usage)
	}
	if c.options.hasSources() {
		if c.objects, err = c.options.readManifests(flags.Changed("namespace"), files); err != nil {
			return nil, fmt.Errorf("kubectl %s: %w", line, err)
		}
		c.objects = c.options.matching(c.objects)
	} else if selectsNodes := v.usage == nodesUsage && c.options.hasSelector(); len(c.args) < v.least && !selectsNodes {
		return nil, fmt.Errorf("kubectl %s: want kubectl %s %s", line, v.name, v.usage)
	}
	if err := c.checkEdits(); err != nil {
		return nil, fmt.Errorf("kubectl %s: %w", line, err)
	}
	if err := c.checkSelection(); err != nil {
		return c, fmt.Errorf("kubectl %s: %w", line, err)
	}
	return c, c.checkResources()
}

// surplus are the arguments, out of those before a --, that the command would ignore. Often they are another command.
func (c *Command) surplus(before int) []string {
	takes := before
	switch hasFiles := c.options.hasSources(); {
	case c.verb.usage == "-f FILE", hasFiles && (c.verb.least < 2 || c.verb.name == "create"):
		takes = 0
	case c.verb.name == "create" && before > 0:
		takes = argumentsOfCreate(c.resources.ForName(c.args[0]))
	}
	return c.args[min(takes, before):before]
}

// Timeout returns the value of --timeout, or its default. It is 0 without a limit.
func (c *Command) Timeout() time.Duration { return c.options.timeout }

// argumentsOfCreate returns how many arguments create takes for a resource: its kind, a type for some, and a name.
func argumentsOfCreate(r *api.Resource) int {
	if r == api.Secrets || r == api.Services {
		return 3
	}
	return 2
}

// checkResources refuses arguments that name a kind which is not served.
func (c *Command) checkResources() error {
	if !strings.HasPrefix(c.verb.usage, "TYPE") {
		return nil
	}
	names, _ := c.splitArguments()
	for i, arg := range names {
		name, _, pair := strings.Cut(arg, "/")
		if !pair && i > 0 {
			break
		}
		for kind := range strings.SplitSeq(name, ",") {
			if len(c.resourcesOf(kind)) == 0 {
				return fmt.Errorf("kubectl %s: %w", c.Line, errNoSuchType(kind))
			}
		}
		if !pair {
			break
		}
	}
	return nil
}

// Run executes the command and returns what kubectl prints. Meanwhile p shows what it is waiting for.
func (c *Command) Run(t *sim.Task, k *client.Client, p *Progress) (string, error) {
	*p = Progress{}
	now := *c
	now.resources = api.TableOf(t.Process())
	e := &execution{Command: &now, task: t, Progress: p}
	var warned []string
	e.client = c.impersonating(k).WithWarnings(func(warning string) {
		if !slices.Contains(warned, warning) { // kubectl shows each once.
			warned = append(warned, warning)
			e.printf("Warning: %s", warning)
		}
	}).WithFieldValidation(metav1.FieldValidationStrict)
	if c.options.serverSide || c.options.fieldManager != "" {
		e.client = e.client.WithFieldManager(c.FieldManager())
	}
	e.reader = show.Server{Task: t, Client: e.client}
	err := c.verb.run(e)
	switch {
	case err == nil || t.Err() == nil:
	case e.pending != nil:
		err = e.pending() // Better than that a request of the command's ran out of time.
	case errors.Is(err, context.DeadlineExceeded):
		err = ErrNoAnswer
	}
	return strings.TrimRight(e.out.String(), "\n"), err
}

// Print runs a command that only looks, get or describe, on what a reader sees. resources are those of its simulation.
func (c *Command) Print(r show.Reader, resources *api.Table) (string, error) {
	if !c.verb.looks {
		return "", fmt.Errorf("kubectl %s: not a command that only prints objects", c.Line)
	}
	now := *c
	now.resources = resources
	if err := now.checkResources(); err != nil {
		return "", err
	}
	e := &execution{Command: &now, reader: r, Progress: new(Progress)}
	err := c.verb.run(e)
	return strings.TrimRight(e.out.String(), "\n"), err
}

// Looking prepares get or describe for a command line that somebody else parses: it adds the verb's flags to flags. What it
// returns makes the command, once they are parsed, from the arguments.
func Looking(name string, flags *pflag.FlagSet) func(args []string) (*Command, error) {
	c := &Command{verb: verbs()[name]}
	c.addFlags(flags)
	return func(args []string) (*Command, error) {
		c.args, c.Line = args, strings.Join(append([]string{name}, args...), " ")
		if len(args) < c.verb.least {
			return nil, fmt.Errorf("%s: want %s", name, c.verb.usage)
		}
		return c, nil
	}
}

func (c *Command) addFlags(flags *pflag.FlagSet) {
	flags.StringVarP(&c.options.namespace, "namespace", "n", "default", "`NAMESPACE` of the objects")
	c.verb.flags(flags, &c.options)
	if c.verb.fieldManager() != "" {
		flags.StringVar(&c.options.fieldManager, "field-manager", "", "")
	}
}

// ErrorText formats an error as kubectl prints it: errors of the API server with their reason.
func ErrorText(err error) string {
	if joined, ok := err.(interface{ Unwrap() []error }); ok && len(joined.Unwrap()) == 1 {
		err = joined.Unwrap()[0]
	}
	status, ok := err.(*apierrors.StatusError) // Not errors.As: what a command says in its own words is its own error.
	switch {
	case errors.As(err, new(refusedPods)):
		return err.Error()
	case !ok:
		return "error: " + err.Error()
	case status.ErrStatus.Reason == metav1.StatusReasonInvalid && status.ErrStatus.Details != nil && len(status.ErrStatus.Details.Causes) > 0:
		return invalidText(status.ErrStatus.Details)
	case status.ErrStatus.Reason == "":
		return "Error from server: " + err.Error()
	}
	return fmt.Sprintf("Error from server (%s): %v", status.ErrStatus.Reason, err)
}

// invalidText lists the invalid fields of an object.
func invalidText(d *metav1.StatusDetails) string {
	var causes []string
	for _, c := range d.Causes {
		if cause := c.Field + ": " + c.Message; !slices.Contains(causes, cause) {
			causes = append(causes, cause)
		}
	}
	if len(causes) > 1 {
		causes[0] = "\n* " + causes[0]
	}
	return fmt.Sprintf("The %s %q is invalid: %s", d.Kind, d.Name, strings.Join(causes, "\n* "))
}

// ReadsStdin reports whether the command reads its standard input (-f -).
func (c *Command) ReadsStdin() bool { return slices.Contains(c.options.files, "-") }

// OnlyLooks reports whether the command waits and reads, and changes nothing.
func (c *Command) OnlyLooks() bool {
	return c.verb.looks || slices.Contains([]string{"top", "rollout status", "rollout history", "wait", canI}, c.verb.name)
}

// unrepeatable are the commands that do something else the second time.
var unrepeatable = []string{"rollout restart", "rollout undo", "evict"}

// ChangesObjects reports whether the command may write anything but nodes, other than by evicting pods.
func (c *Command) ChangesObjects() bool {
	return !c.OnlyLooks() && !slices.Contains([]string{"drain", "cordon", "uncordon", "taint"}, c.verb.name)
}

// AlreadyDone reports whether an error of a second try says that the first had succeeded.
func (c *Command) AlreadyDone(err error) bool {
	return apierrors.IsAlreadyExists(err) || errors.Is(err, errTaintNotFound) || c.verb.name == "delete" && apierrors.IsNotFound(err)
}

// Repeatable reports whether the command may be retried when it is unknown whether the first attempt took effect.
func (c *Command) Repeatable() bool { return !slices.Contains(unrepeatable, c.verb.name) }

// Restarts reports whether the command is rollout restart, which leads to the same state if it takes effect twice.
func (c *Command) Restarts() bool { return c.verb.name == "rollout restart" }

// lookup finds the verb of one or two words.
func lookup(words []string) (*verb, []string) {
	for n := min(2, len(words)); n > 0; n-- {
		if v := verbs()[strings.Join(words[:n], " ")]; v != nil {
			return v, words[n:]
		}
	}
	return nil, nil
}

// Verbs returns the supported commands, sorted.
func Verbs() []string { return slices.Sorted(maps.Keys(verbs())) }
