package batch

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// NewMerge returns the Split that merges at least one part, and the command line that most of them have. The error names each part that
// is missing, doubled, or of another command or build than the others. Begin returns it again, so that a command can fail as it does for
// any bad input. unreadable are the errors of ReadPart for further files, or nil.
func NewMerge(parts []*Part, unreadable error) (s *Split, command []string, err error) {
	parts = slices.Clone(parts)
	slices.SortStableFunc(parts, func(a, b *Part) int { return cmp.Compare(a.Shard.Number, b.Shard.Number) })
	model := commonest(parts)
	problems, own := []error{unreadable}, map[int]*Part{}
	for _, p := range parts {
		switch other := own[p.Shard.Number]; {
		case !slices.Equal(p.Command, model.Command):
			problems = append(problems, fmt.Errorf("%s was written by a different command than %s: %s", p, model, difference(p.Command, model.Command)))
		case p.Shard.Of != model.Shard.Of:
			problems = append(problems, fmt.Errorf("%s has a different number of shards than %s", p, model))
		case other != nil:
			problems = append(problems, fmt.Errorf("shard %s is given twice: in %s and in %s", p.Shard, other.name, p.name))
		default:
			own[p.Shard.Number] = p
		}
	}
	builds := blame(parts, func(p *Part) string {
		if p.Build == model.Build {
			return ""
		}
		return fmt.Sprintf("was written by a different build: %s, and %s by %s", p.Build, model, model.Build)
	})
	err = errors.Join(append(problems, builds, missing(own, model.Shard.Of))...)
	return &Split{parts: parts, problem: err}, model.Command, err
}

// commonest returns the first part whose command, build and number of shards most parts have.
func commonest(parts []*Part) *Part {
	kind := func(p *Part) string { return fmt.Sprintf("%q %q %d", p.Command, p.Build, p.Shard.Of) }
	counts := map[string]int{}
	for _, p := range parts {
		counts[kind(p)]++
	}
	return slices.MaxFunc(parts, func(a, b *Part) int { return cmp.Compare(counts[kind(a)], counts[kind(b)]) })
}

// difference names the words that only one of two command lines has.
func difference(a, b []string) string {
	only := func(these, others []string) string {
		return layout.Command(slices.DeleteFunc(slices.Clone(these), func(word string) bool { return slices.Contains(others, word) })...)
	}
	switch more, less := only(a, b), only(b, a); {
	case more == "" && less == "":
		return "it has " + layout.Command(a...) + " in place of " + layout.Command(b...)
	case more == "":
		return "it lacks " + less
	case less == "":
		return "it also has " + more
	default:
		return "it has " + more + " in place of " + less
	}
}

// missing returns an error that names the shards without a part, or nil.
func missing(parts map[int]*Part, of int) error {
	var names []string
	for n := 1; n <= of; n++ {
		first := n
		for n <= of && parts[n] == nil {
			n++
		}
		if n == first+1 {
			names = append(names, Shard{first, of}.String())
		} else if n > first {
			names = append(names, fmt.Sprintf("%s to %s", Shard{first, of}, Shard{n - 1, of}))
		}
	}
	switch of - len(parts) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("shard %s is missing", names[0])
	}
	return fmt.Errorf("shards %s are missing", strings.Join(names, ", "))
}

// checkInputs names the parts whose inputs are not those of this machine.
func checkInputs(parts []*Part, here []Input) error {
	here, first := slices.Clone(here), parts[0]
	for i := range here {
		if here[i].OfBuild && first.Build != Build() && i < len(first.Inputs) {
			here[i].Hash = first.Inputs[i].Hash
		}
		here[i].OfBuild = false
	}
	return blame(parts, func(p *Part) string {
		if slices.Equal(p.Inputs, here) {
			return ""
		}
		return "had different inputs than this folder has: " + firstDifference(p.Inputs, here)
	})
}

// blame names each part for which fault returns a text. If all have the same one, it is said once.
func blame(parts []*Part, fault func(*Part) string) error {
	var problems []error
	counts := map[string]int{}
	for _, p := range parts {
		text := fault(p)
		if text == "" {
			continue
		}
		if counts[text]++; counts[text] == len(parts) && len(parts) > 1 {
			return errors.New("every part " + text)
		}
		problems = append(problems, fmt.Errorf("%s %s", p, text))
	}
	return errors.Join(problems...)
}

func firstDifference(there, here []Input) string {
	lacks := func(all []Input, name string) bool {
		return !slices.ContainsFunc(all, func(i Input) bool { return i.Name == name })
	}
	for _, i := range there {
		if lacks(here, i.Name) {
			return i.Name + " is not here"
		}
	}
	for n, i := range here {
		if lacks(there, i.Name) {
			return "it lacks " + i.Name
		} else if n >= len(there) || there[n] != i {
			return i.Name + " differs"
		}
	}
	return "it has more of them"
}
