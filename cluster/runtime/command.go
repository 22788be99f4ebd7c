package runtime

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Command is what a container does whose command is so plain that no program has to run to know it.
type Command struct {
	// RunFor is the time until the process exits; negative values mean never.
	RunFor   time.Duration
	ExitCode int32
	// TermExitCode is the exit code after SIGTERM, which ends the process at once unless IgnoreSIGTERM is set.
	TermExitCode  int32
	IgnoreSIGTERM bool
}

// shellTime is about how long a shell takes to start and exit.
const shellTime = time.Millisecond

// CommandOf returns what a container of a pod does if it runs the program pause, or only true, false, sleep, exit and echo. It returns
// nil for all other containers. Arguments without a command count as a command, because the entry points of base images run them.
func CommandOf(pod *corev1.PodSpec, c *corev1.Container) *Command {
	if isPause(c) {
		return &Command{RunFor: -1} // build/pause/linux/pause.c exits with 0 after SIGTERM.
	}
	if len(c.Command)+len(c.Args) == 0 {
		return nil
	}
	if len(c.Command) == 0 && programOf(c.Args[0]) == "echo" { // Many programs have a subcommand of this name.
		return nil
	}
	result, plain := ResultOf(slices.Concat(c.Command, c.Args))
	if !plain {
		return nil
	}
	// The first process of a PID namespace gets no signal for which it has no handler (pid_namespaces(7)).
	first := !pod.HostPID && (pod.ShareProcessNamespace == nil || !*pod.ShareProcessNamespace)
	command := &Command{RunFor: result.Takes + shellTime, ExitCode: result.ExitCode, TermExitCode: ExitTerm, IgnoreSIGTERM: first}
	if result.Takes >= ForEver {
		command.RunFor = -1
	}
	return command
}

// ResultOf returns what the command line of a container, a hook or a probe does, and false unless it has only plain commands.
func ResultOf(words []string) (result Hook, plain bool) {
	var s script
	if len(words) == 0 || !s.runProgram(words) {
		return Hook{}, false
	}
	return Hook{Takes: s.took, ExitCode: s.status}, true
}

// FailingProbes says for each Probe whether it has plain commands that fail or exceed its timeout.
type FailingProbes [3]bool

// FailingProbesOf reads the probes of a container.
func FailingProbesOf(c *corev1.Container) (failing FailingProbes) {
	for kind, p := range [...]*corev1.Probe{Readiness: c.ReadinessProbe, Liveness: c.LivenessProbe, Startup: c.StartupProbe} {
		if p != nil && p.Exec != nil {
			result, _ := ResultOf(p.Exec.Command)
			failing[kind] = result.ExitCode != 0 || result.Takes >= time.Duration(max(p.TimeoutSeconds, 1))*time.Second
		}
	}
	return failing
}

// fails reports whether the container's probes of a kind never succeed, or not yet because of Image.FailFor.
func (n *container) fails(probe Probe) bool {
	held := n.image.FailFor[probe]
	return n.failingProbes[probe] || n.image.fails(probe) || held > 0 && n.runtime.shims.Monotonic().Sub(n.started) < held
}

func isPause(c *corev1.Container) bool {
	if len(c.Command) > 0 {
		return len(c.Command) == 1 && path.Base(c.Command[0]) == "pause" && len(c.Args) == 0
	}
	switch path.Base(Repository(c.Image)) {
	case "pause":
		return len(c.Args) == 0
	case "agnhost": // Its default argument is pause (test/images/agnhost/Dockerfile).
		return len(c.Args) == 0 || slices.Equal(c.Args, []string{"pause"})
	}
	return false
}

// script is the state of a shell that runs plain commands.
type script struct {
	took   time.Duration
	status int32
	exited bool
	// stopAtError is the option -e.
	stopAtError bool
}

// programOf returns the name of a standard program without its folder. Programs in other folders keep their path.
func programOf(word string) string {
	if folder, name := path.Split(word); folder == "/bin/" || folder == "/usr/bin/" {
		return name
	}
	return word
}

// setOptions reads the options of a shell that change nothing but stopAtError. It returns the other words, and whether it saw -c.
func (s *script) setOptions(words []string) (rest []string, hasText bool) {
	for len(words) > 0 && shellOptions().MatchString(words[0]) {
		letters := words[0]
		if strings.HasSuffix(letters, "o") {
			if len(words) < 2 || !slices.Contains([]string{"pipefail", "errexit", "nounset", "xtrace"}, words[1]) {
				break
			}
			s.stopAtError, words = s.stopAtError || words[1] == "errexit", words[1:]
		}
		s.stopAtError, hasText, words = s.stopAtError || strings.Contains(letters, "e"), hasText || strings.Contains(letters, "c"), words[1:]
	}
	return words, hasText
}

// runProgram runs a command line, and reports whether it is plain.
func (s *script) runProgram(words []string) bool {
	switch programOf(words[0]) {
	case "sh", "bash", "ash", "dash":
		rest, hasText := s.setOptions(words[1:])
		return hasText && len(rest) > 0 && s.runText(rest[0])
	case "exit", "set": // Only a shell knows them.
		return false
	}
	return s.run(words)
}

var shellOptions = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^-([ceux]+o?|o)$`) })

// inert matches a comment, or text in quotes that runs no command.
var inert = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?m)(^|[ \t])#.*|'[^']*'|"[^"\\` + "`" + `$]*"`) })

// runText runs commands that are separated by semicolons, new lines and &&.
func (s *script) runText(text string) bool {
	text = inert().ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == '"' || match[0] == '\'' {
			return "text"
		}
		return ""
	})
	if strings.ContainsAny(strings.ReplaceAll(text, "&&", ""), "&|<>(){}$#'\"`\\") {
		return false
	}
	for list := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ';' || r == '\n' }) {
		commands := strings.Split(list, "&&")
		for i, command := range commands {
			words := strings.Fields(command)
			if len(words) == 0 && len(commands) == 1 {
				break
			}
			if len(words) == 0 || !s.run(words) {
				return false
			}
			// The option -e ignores a failure before &&.
			if s.exited || s.status != 0 && s.stopAtError && i == len(commands)-1 {
				return true
			}
			if s.status != 0 {
				break
			}
		}
	}
	return true
}

// run runs one command, and reports whether it is plain.
func (s *script) run(words []string) bool {
	switch args := words[1:]; programOf(words[0]) {
	case "true", "echo":
		s.status = 0
	case "set":
		rest, hasText := s.setOptions(args)
		s.status = 0
		return len(rest) == 0 && !hasText
	case "false":
		s.status = 1
	case "exit":
		s.exited = true
		if len(args) > 0 {
			code, err := strconv.ParseUint(args[0], 10, 31)
			s.status = int32(code % 256)
			return err == nil && len(args) == 1
		}
	case "sleep":
		for _, arg := range args {
			d, ok := SleepTime(arg)
			if !ok {
				return false
			}
			s.took, s.status = min(s.took+d, ForEver), 0
		}
		return len(args) > 0
	default:
		return false
	}
	return true
}

// ForEver is how long `sleep infinity` takes: longer than any simulation.
const ForEver = 100 * 365 * 24 * time.Hour

// units are the suffixes that sleep(1) accepts; no suffix means seconds.
var units = map[string]time.Duration{"": time.Second, "s": time.Second, "m": time.Minute, "h": time.Hour, "d": 24 * time.Hour}

// SleepTime reads an argument of sleep(1).
func SleepTime(text string) (time.Duration, bool) {
	if text == "infinity" {
		return ForEver, true
	}
	number := strings.TrimRight(text, "smhd")
	n, err := strconv.ParseFloat(number, 64)
	unit, known := units[text[len(number):]]
	if err != nil || !known || !(n >= 0) {
		return 0, false
	}
	return time.Duration(min(n*float64(unit), float64(ForEver))), true
}

// Behaviour returns how a container behaves: as the scenario describes its image, and in all other respects as its command says, which
// may be nil.
func (c *Catalogue) Behaviour(name string, of Workload, command *Command) *Image {
	image, _ := c.Lookup(name)
	if seen, ok := image.Seen[of]; ok && image.Program == nil {
		image = image.With(seen)
	}
	if command == nil || image.Program != nil || image.Idle {
		return image
	}
	with := *image
	if image.Observed {
		with.RunFor, with.ExitCode, with.StopAfter, with.TermExitCode, with.IgnoreSIGTERM = 0, 0, 0, 0, false
	}
	if with.RunFor == 0 && with.Work.Run == 0 {
		with.RunFor, with.ByCommand = command.RunFor, true
	}
	if with.StopAfter == 0 && !with.IgnoreSIGTERM {
		with.StopAfter, with.IgnoreSIGTERM = -1, command.IgnoreSIGTERM
	}
	with.ExitCode, with.TermExitCode = cmp.Or(with.ExitCode, command.ExitCode), cmp.Or(with.TermExitCode, command.TermExitCode)
	return &with
}
