package shrink

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports/units"
)

// tree is the YAML of a scenario, with the objects of its manifests as parts of it. Its entries are numbered from top to bottom, so that
// an entry comes before what it consists of.
type tree struct {
	root *yaml.Node
}

func parse(text string) (*tree, error) {
	t := &tree{root: &yaml.Node{}}
	return t, yaml.Unmarshal([]byte(text), t.root)
}

func encode(n *yaml.Node) string {
	var b strings.Builder
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	e.CompactSeqIndent()
	if err := e.Encode(n); err != nil {
		panic(fmt.Sprintf("hunt: what was read cannot be written: %v", err)) // A strings.Builder takes everything.
	}
	return b.String()
}

// needed are fields that are not left out: without them nothing is valid, a fault never ends, a selector selects something else, or the
// faults take more of the control plane than it can do without.
var needed = []string{
	"apiVersion", "kind", "metadata", "name", "seeds", "spec", "timeout", "duration", "selector", "labelSelector", "matchLabels",
	"controlPlane", "apiservers", "etcd",
	"disturbance", "undoes", "outsideFaults", // Without them, the faults themselves would fail expectations.
	"within", "retry", // A step with less patience would fail for another reason.
}

// setUp are the fields that say what an application has to cope with, and what it need not.
var setUp = []string{"cluster", "controllers", "steps", "readyWhen", "acceptUnready", "acceptWrites", "acceptDenied", "endState"}

// Without returns a text without its n-th entry and those that follow, size in all. It returns "" if there are fewer than n. With
// intact, the cluster and the steps stay as they are.
func Without(text string, n, size int, intact bool) string {
	t, err := parse(text)
	if err != nil {
		return ""
	}
	r := remover{first: n, size: size, intact: intact}
	if r.in(t.root); r.removed == 0 {
		return ""
	}
	return encode(t.root)
}

// remover removes entries. What a removed entry consists of does not count.
type remover struct {
	first, size, seen, removed int
	intact                     bool
}

// takes counts an entry and reports whether it is to be removed.
func (r *remover) takes() bool {
	r.seen++
	if r.seen <= r.first || r.removed == r.size {
		return false
	}
	r.removed++
	return true
}

func (r *remover) in(n *yaml.Node) {
	width := 1
	if n.Kind == yaml.MappingNode {
		width = 2
	}
	for i := 0; i+width <= len(n.Content) && r.removed < r.size; {
		if r.intact && width == 2 && slices.Contains(setUp, n.Content[i].Value) {
			i += width
			continue
		}
		isEnd := fieldOf(n.Content[i], "disturbance") == "true" && fieldOf(n.Content[i], "undoes") != "" // See timeline.EndsOperation.
		isEntry := n.Kind == yaml.SequenceNode && !isEnd || n.Kind == yaml.MappingNode && !slices.Contains(needed, n.Content[i].Value)
		if isEntry && r.takes() {
			n.Content = slices.Delete(n.Content, i, i+width)
			continue
		}
		switch value := n.Content[i+width-1]; {
		case width == 2 && n.Content[i].Value == "expect": // An expectation with less in it is another one.
			value.Content = slices.DeleteFunc(value.Content, func(*yaml.Node) bool { return r.takes() })
		case width == 2 && n.Content[i].Value == "manifest":
			r.inManifest(value)
		default:
			r.in(value)
		}
		i += width
	}
}

// fieldOf is the value of a field of a mapping, "" if it has none.
func fieldOf(n *yaml.Node, name string) string {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			return n.Content[i+1].Value
		}
	}
	return ""
}

// inManifest is in for the objects of a manifest, each of which is an entry.
func (r *remover) inManifest(manifest *yaml.Node) {
	objects, before := &yaml.Node{Kind: yaml.SequenceNode}, r.removed
	d := yaml.NewDecoder(strings.NewReader(manifest.Value))
	for {
		var object yaml.Node
		if d.Decode(&object) != nil {
			break
		}
		objects.Content = append(objects.Content, &object)
	}
	if r.in(objects); r.removed == before {
		return // Its text stays as it was written.
	}
	var texts []string
	for _, o := range objects.Content {
		texts = append(texts, encode(o))
	}
	manifest.Value = strings.Join(texts, "---\n")
}

// prune leaves out every entry that can be missed: many at once first, then fewer.
func (s *Shrinker) prune() error {
	for size := 32; size > 0; size /= 2 {
		err := s.each(func(text string, n int) (string, bool) {
			shorter := Without(text, n*size, size, s.aboutApplication())
			return shorter, shorter != ""
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// value finds numbers and times that can be simpler.
var value = regexp.MustCompile(`\b(replicas|count|completions|parallelism|at|after|duration): ["']?([^"',}\n]+)`)

// simplify lowers numbers, and makes times shorter and rounder.
func (s *Shrinker) simplify() error {
	return s.each(func(text string, n int) (string, bool) {
		for _, at := range value.FindAllStringSubmatchIndex(text, -1) {
			from, to := at[4], at[5]
			field := text[at[2]:at[3]]
			simpler := SimplerValues(field, text[from:to])
			if s.aboutApplication() {
				simpler = s.withinBudget(text[:from], field, simpler, text[from:to])
			}
			if n < len(simpler) {
				return text[:from] + simpler[n] + text[to:], true
			}
			n -= len(simpler)
		}
		return "", false
	})
}

// stepName finds where steps with a name begin.
var stepName = regexp.MustCompile(`(?m)^  - (?:name: (\S+))?`)

// mostShift is how far a step may be moved. It is short beside the time of recovery that the budget leaves between disturbances.
const mostShift = 5 * time.Second

// withinBudget selects the simpler values that leave the user's steps alone and bring no faults closer together: the hunt's faults and
// operations may be shorter, and begin at a round time nearby. before is the scenario's text up to the value.
func (s *Shrinker) withinBudget(before, field string, simpler []string, was string) []string {
	names := stepName.FindAllStringSubmatch(before, -1)
	if len(names) == 0 || !slices.Contains(s.best.Origin.Added, names[len(names)-1][1]) {
		return nil
	}
	return slices.DeleteFunc(simpler, func(value string) bool {
		from, _ := time.ParseDuration(was) // SimplerValues has read it.
		to, _ := time.ParseDuration(value)
		return field != "after" && field != "duration" && (field != "at" || (to-from).Abs() > mostShift)
	})
}

func SimplerValues(field, text string) (all []string) {
	before, pause, hasPause := "", text, false
	if field == "after" { // after: step+30s
		if before, pause, hasPause = strings.Cut(text, "+"); !hasPause {
			return nil
		}
		before += "+"
	}
	if n, err := strconv.Atoi(pause); err == nil {
		for _, fewer := range []int{1, n / 2, n - 1} {
			if fewer >= 1 && fewer < n && !slices.Contains(all, strconv.Itoa(fewer)) {
				all = append(all, strconv.Itoa(fewer))
			}
		}
		return all
	}
	d, err := time.ParseDuration(pause)
	if err != nil {
		return nil
	}
	for _, simpler := range []time.Duration{
		0, d.Truncate(time.Minute), d.Round(time.Minute), d.Round(10 * time.Second), d.Round(time.Second),
	} {
		if word := before + units.ShortClock(simpler); effort(simpler) < effort(d) && !slices.Contains(all, word) &&
			(simpler > 0 || field != "duration") {
			all = append(all, word)
		}
	}
	return all
}

// effort is how much a duration asks of its reader. It falls with every change of simplify, which therefore ends.
func effort(d time.Duration) time.Duration {
	switch {
	case d%time.Minute == 0:
		return d / time.Minute
	case d%(10*time.Second) == 0:
		return 1e6 + d/time.Second
	case d%time.Second == 0:
		return 2e6 + d/time.Second
	}
	return 3e6 + d
}
