// Package traceback reads the stacks of goroutines that Go's runtime prints, and shortens them for findings. What it returns has no
// addresses, arguments or numbers of goroutines, so that equal runs give equal results.
package traceback

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Frame is a call in a stack.
type Frame struct {
	// Function has the whole path of its package.
	Function, File string
	Line           int
}

// Goroutine is a goroutine's state and stack.
type Goroutine struct {
	// State is what it does or waits for, in the runtime's words, such as "running" or "sync.Mutex.Lock".
	State string
	// InBubble says that it belongs to a synctest bubble, and Durable that only that bubble can wake it.
	InBubble, Durable bool
	// Frames begin with the innermost call. After a panic they begin where the first panic was raised.
	Frames []Frame
	// Creator is its go statement.
	Creator Frame

	number string
	// begun is false if it has not run yet, or is at the first instruction of its function.
	begun bool
}

// Is reports whether two stacks that one process has printed are those of the same goroutine.
func (g *Goroutine) Is(other Goroutine) bool { return g.number == other.number }

// GuestFolder is where the guest's packages are in the standard library of a built program.
const GuestFolder = "fauxguest/"

// IsGuests reports whether the guest of a built program has started the goroutine, and it runs none of the program's code.
func (g *Goroutine) IsGuests() bool {
	isGuests := func(f Frame) bool { return strings.HasPrefix(f.Function, GuestFolder) }
	outermost := len(g.Frames) - 1
	if outermost > 0 && g.Frames[outermost].Function == "runtime.goexit" {
		outermost--
	}
	return (isGuests(g.Creator) || outermost >= 0 && isGuests(g.Frames[outermost])) && g.Site().Origin() <= Standard
}

var (
	// A goroutine's labels follow the brackets.
	header  = regexp.MustCompile(`^goroutine (\d+) (?:gp=\S+ m=\S+ (?:mp=\S+ )?)?\[(.*?)\](?: \{.*\})?:$`)
	place   = regexp.MustCompile(`^\t(.*):(\d+)(?: |$)`)
	creator = regexp.MustCompile(`^created by (\S+)`)
)

// Parse returns the goroutines in a text. It skips other lines.
func Parse(text string) (all []Goroutine) {
	var g *Goroutine
	previous := ""
	for line := range strings.SplitSeq(text, "\n") {
		switch {
		case line == "":
			g = nil
		case strings.HasPrefix(line, "goroutine "):
			if m := header.FindStringSubmatch(line); m != nil {
				all = append(all, withState(m[2]))
				g = &all[len(all)-1]
				g.number = m[1]
			}
		case g != nil && line[0] == '\t':
			g.add(previous, line)
		}
		previous = line
	}
	return all
}

var wholeStack = regexp.MustCompile(`(?m)^goroutine \d+ .*:\n(.*\n\t.*\n)*`)

// Remove returns a text without the stacks of goroutines.
func Remove(text string) string {
	if !strings.Contains(text, "goroutine ") {
		return text
	}
	return wholeStack.ReplaceAllString(text, "")
}

func withState(status string) Goroutine {
	status, _, _ = strings.Cut(status, " labels:")
	state, _, _ := strings.Cut(status, ",")
	state, durable := strings.CutSuffix(strings.Replace(state, " (scan)", "", 1), " (durable)")
	return Goroutine{State: state, Durable: durable, InBubble: strings.Contains(status, "synctest bubble")}
}

// add adds the frame that two lines describe.
func (g *Goroutine) add(call, where string) {
	m := place.FindStringSubmatch(where)
	if m == nil {
		return
	}
	f := Frame{File: m[1]}
	f.Line, _ = strconv.Atoi(m[2]) // It consists of digits.
	if created := creator.FindStringSubmatch(call); created != nil {
		f.Function = created[1]
		g.Creator = f
		return
	}
	f.Function = call[:max(strings.LastIndexByte(call, '('), 0)]
	if f.Function == "panic" || f.Function == "runtime.gopanic" {
		g.Frames = nil // So far these were deferred functions.
		return
	}
	g.begun = g.begun || f.Function != "runtime.goexit" && strings.Contains(where, " +0x")
	g.Frames = append(g.Frames, f)
}

// Origin says whose code a function is.
type Origin int

// Values of Origin, from the least to the most interesting.
const (
	Machinery Origin = iota // Go's runtime, and the code of Fauxkube that runs a controller
	Standard                // the rest of Go's standard library
	Library                 // a module that was downloaded
	Own                     // the main module, and modules in local folders
)

// machinery are the beginnings of the names of functions that are on the stacks of all controllers.
var machinery = []string{
	"runtime.", "runtime/debug.", "internal/", "testing.", "testing/synctest.", "sync.runtime_", GuestFolder,
}

// standardRoots are the top folders of the standard library. With -trimpath, only they tell it from a module whose path has no dot.
var standardRoots = strings.Fields(`archive arena bufio builtin bytes cmp compress container context crypto database debug embed encoding errors expvar
	flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect regexp runtime simd slices sort strconv strings
	structs sync syscall testing text time unicode unique unsafe uuid vendor weak`)

var mainModule = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Path
	}
	return ""
})

// MainModule returns the path of this program's module.
func MainModule() string { return mainModule() }

// Origin says whose code the function is. It relies on -trimpath, which each built program has.
func (f Frame) Origin() Origin {
	first, _, _ := strings.Cut(f.File, "/")
	switch {
	case f.Function == "" || slices.ContainsFunc(machinery, func(prefix string) bool { return strings.HasPrefix(f.Function, prefix) }):
		return Machinery
	case strings.Contains(f.File, "/vendor/"):
		return Library
	case strings.HasPrefix(f.Function, "main.") || mainModule() != "" && strings.HasPrefix(f.File, mainModule()+"/"):
		return Own
	case mainModule() != "" && strings.HasPrefix(f.File, mainModule()+"@"): // The program was built from the module cache.
		return Own
	case strings.Contains(f.File, "@v"):
		return Library
	case slices.Contains(standardRoots, first):
		return Standard
	}
	return Own
}

// Name is the function's name with the last element of its package's path.
func (f Frame) Name() string { return path.Base(f.Function) }

// String is the name with the file and line.
func (f Frame) String() string {
	return fmt.Sprintf("%s (%s:%d)", f.Name(), path.Base(f.File), f.Line)
}

// Site returns the innermost frame of the most interesting origin.
func (g *Goroutine) Site() (site Frame) {
	for _, f := range g.Frames {
		if f.Origin() > site.Origin() {
			site = f
		}
	}
	return site
}

// InjectedPanic is the function that raises the panics of failpoints.
const InjectedPanic = GuestFolder + "guest/pod.(*failpoints).Evaluate"

// PanicSite returns the name of the Site of a goroutine that has panicked, or InjectedPanic.
func (g *Goroutine) PanicSite() string {
	if len(g.Frames) > 0 && g.Frames[0].Function == InjectedPanic {
		return InjectedPanic
	}
	return g.Site().Name()
}

// shownFrames limits the calls that Lines shows above the site, and from the site on.
const shownFrames = 8

// Lines returns the stack without machinery. It always includes the site.
func (g *Goroutine) Lines() (lines []string) {
	frames := slices.DeleteFunc(slices.Clone(g.Frames), func(f Frame) bool { return f.Origin() == Machinery })
	site := max(slices.Index(frames, g.Site()), 0)
	for _, part := range [][]Frame{frames[:site], frames[site:]} {
		for _, f := range part[:min(len(part), shownFrames)] {
			lines = append(lines, f.String())
		}
		if len(part) > shownFrames {
			lines = append(lines, "...")
		}
	}
	if g.Creator.Origin() != Machinery {
		lines = append(lines, "started by "+g.Creator.String())
	}
	return lines
}

// Runs reports whether the goroutine waits for nothing but a processor.
func (g *Goroutine) Runs() bool {
	return g.State == "running" || g.State == "runnable" || g.State == "preempted" || g.State == "copystack" || strings.HasPrefix(g.State, "GC ")
}

// WaitsForMutex reports whether the goroutine waits for a sync.Mutex or a sync.RWMutex.
func (g *Goroutine) WaitsForMutex() bool {
	return strings.HasPrefix(g.State, "sync.Mutex.") || strings.HasPrefix(g.State, "sync.RWMutex.")
}

var address = regexp.MustCompile(`0x[0-9a-f]{9,}`)

// longestMessage limits the message of a panic, in bytes.
const longestMessage = 500

// Message returns the beginning of a panic's message in one line, without addresses in memory.
func Message(text string) string {
	text = strings.Join(strings.Fields(address.ReplaceAllString(text, "0x?")), " ")
	if len(text) > longestMessage {
		text = text[:longestMessage] + "..."
	}
	return strings.ToValidUTF8(text, "")
}

// FromCallers returns a goroutine with the frames of program counters.
func FromCallers(callers []uintptr) (g Goroutine) {
	frames := runtime.CallersFrames(callers)
	for more := len(callers) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		g.Frames = append(g.Frames, Frame{f.Function, f.File, f.Line})
	}
	return g
}

// Compare orders goroutines by their stacks, those with the most interesting site first.
func Compare(a, b *Goroutine) int {
	return cmp.Or(cmp.Compare(b.Site().Origin(), a.Site().Origin()), slices.CompareFunc(a.Frames, b.Frames, func(a, b Frame) int {
		return cmp.Or(cmp.Compare(a.Function, b.Function), cmp.Compare(a.Line, b.Line))
	}))
}

// Choose returns the goroutine with a property that comes first by Compare, or nil.
func Choose(all []Goroutine, has func(*Goroutine) bool) (chosen *Goroutine) {
	for i := range all {
		if g := &all[i]; has(g) && (chosen == nil || Compare(g, chosen) < 0) {
			chosen = g
		}
	}
	return chosen
}
