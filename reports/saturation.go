package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Resource is something that a control plane can run out of.
type Resource string

// Values of Resource.
const (
	CPU       Resource = "cpu"        // the cores of a machine
	Disk      Resource = "disk"       // the disk of a member of the store
	Seats     Resource = "seats"      // the seats of a level of API Priority and Fairness
	RateLimit Resource = "rate-limit" // the requests a second that a client allows itself
)

// Resources returns all resources. A shortage of an earlier one often causes that of a later one.
func Resources() []Resource { return []Resource{CPU, Disk, Seats, RateLimit} }

// Saturation says that a component ran out of a resource for some time. It does not change the verdict.
type Saturation struct {
	Resource Resource `json:"resource"`
	// Component is a program on Machine. For CPU, it is the one that used most.
	Component string `json:"component"`
	Machine   string `json:"machine"`
	// Part is the priority level, or the controller whose client is limited.
	Part string `json:"part,omitempty"`
	// From is when the first episode began and To when the last one ended, since the steps began. Seconds is how long all lasted.
	From     float64 `json:"fromSeconds"`
	To       float64 `json:"toSeconds"`
	Seconds  float64 `json:"seconds"`
	Episodes int     `json:"episodes"`
	// Limit is the number of cores, seats, or requests a second.
	Limit float64 `json:"limit,omitempty"`
	// LongestWait is the longest wait for a core or the disk that was seen, and LongestQueue the largest number of waiting requests.
	LongestWait  float64 `json:"longestWaitSeconds,omitempty"`
	LongestQueue int     `json:"longestQueue,omitempty"`
	// SlowedBy is the share of the cores' speed that a fault took away.
	SlowedBy float64 `json:"slowedBy,omitempty"`
	// Users are the programs that used the cores, the largest first.
	Users []CPUUser `json:"users,omitempty"`
}

// CPUUser is a program with its share of a machine's CPU time, from 0 to 1.
type CPUUser struct {
	Program string  `json:"program"`
	Share   float64 `json:"share"`
}

// CodeSaturated is the code of a note that sums up the saturation of one resource, which is its subject. Every output begins with these
// notes, because they explain findings and latencies.
const CodeSaturated Code = "saturated"

// SaturationNotes returns a note for each resource that ran out. It describes the first entry for that resource, and names the others.
func SaturationNotes(all []Saturation) (notes []Note) {
	for _, resource := range Resources() {
		same := slices.DeleteFunc(slices.Clone(all), func(s Saturation) bool {
			return s.Resource != resource || s.IsOfBoot()
		})
		if len(same) == 0 {
			continue
		}
		text := "saturated: " + same[0].String()
		if others := same[1:]; len(others) > 0 {
			const named = 3
			var names []string
			for i := range others[:min(len(others), named)] {
				names = append(names, others[i].beside(&same[0]))
			}
			if text += "; also " + strings.Join(names, ", "); len(others) > named {
				text += fmt.Sprintf(" and %d more", len(others)-named)
			}
		}
		if resource == CPU && same[0].SlowedBy == 0 {
			text += fmt.Sprintf("; --set controlPlane.cpu=%.0f doubles the cores, and auto sizes them by the nodes", 2*same[0].Limit)
		}
		notes = append(notes, Note{Kind: Remark, Code: CodeSaturated, Subject: string(resource), Message: text})
	}
	return notes
}

// IsOfBoot reports whether a shortage had ended by the first look after the boot. Only reports of older versions have such entries.
func (s *Saturation) IsOfBoot() bool { return s.From < 0 && s.To < 2 }

const codeBootSaturated Code = "boot-saturated"

// BootSaturationNotes returns a detail for each resource that ran out before the first step. Clients use up their own rate limits in
// the boot of any large cluster, so these get none.
func BootSaturationNotes(all []Saturation) (notes []Note) {
	for _, resource := range Resources() {
		if i := slices.IndexFunc(all, func(s Saturation) bool { return s.Resource == resource }); i >= 0 && resource != RateLimit {
			text := "during the boot, which is in no figure, " + all[i].String()
			notes = append(notes, Note{Kind: Remark, Code: codeBootSaturated, Subject: string(resource), Message: text})
		}
	}
	return notes
}

// String says who ran out of what, and when.
func (s *Saturation) String() string {
	when := fmt.Sprintf("from %s to %s", moment(s.From), moment(s.To))
	if s.Episodes > 1 {
		when = fmt.Sprintf("%d times %s, %s in all", s.Episodes, when, moment(s.Seconds))
	}
	queue := "with up to " + units.Count(s.LongestQueue, "request") + " waiting"
	switch s.Resource {
	case CPU:
		return fmt.Sprintf("%s ran out of CPU %s: %s; work waited up to %s", s.Who(), when, s.use(), units.Moment(s.LongestWait))
	case Disk:
		return fmt.Sprintf("%s waited for its disk %s, up to %s for a flush", s.Who(), when, units.Moment(s.LongestWait))
	case Seats:
		return fmt.Sprintf("%s ran out of its %s %s, %s", s.Who(), units.Count(int(s.Limit), "seat"), when, queue)
	}
	return fmt.Sprintf("%s was held back by its own rate limit (QPS %g) %s, %s", s.Who(), s.Limit, when, queue)
}

// Who names the host or program that was short of the resource.
func (s *Saturation) Who() string {
	switch {
	case s.Resource == CPU:
		return s.Machine
	case s.Resource == Seats:
		return fmt.Sprintf("priority level %s of %s on %s", s.Part, s.Component, s.Machine)
	case s.Part != "":
		return fmt.Sprintf("%s of %s on %s", s.Part, s.Component, s.Machine)
	}
	return s.Component + " on " + s.Machine
}

// beside is like who, but leaves out what the first entry has said.
func (s *Saturation) beside(first *Saturation) string {
	switch {
	case s.Resource == CPU || s.Component != first.Component || s.Part == "" && first.Part != "":
		return s.Who()
	case s.Part == first.Part:
		return "on " + s.Machine
	}
	return s.Part + " on " + s.Machine
}

// use says who used the cores.
func (s *Saturation) use() string {
	const named, least = 3, .1
	text := "of its " + units.Count(int(s.Limit), "core")
	if s.SlowedBy > 0 {
		text += ", which a fault slowed by " + units.RoundedPercent(s.SlowedBy)
	}
	for i, u := range s.Users[:min(len(s.Users), named)] {
		if i == 0 {
			text += fmt.Sprintf(", %s used %s", u.Program, units.RoundedPercent(u.Share))
		} else if u.Share >= least {
			text += fmt.Sprintf(", %s %s", u.Program, units.RoundedPercent(u.Share))
		}
	}
	return text
}

// moment formats seconds since the steps began, without fractions.
func moment(s float64) string {
	if s = math.Round(s); s < 0 {
		return units.Moment(-s) + " before the first step"
	}
	return units.Moment(s)
}

// IsSaturation reports whether a note says that the control plane ran out of a resource.
func IsSaturation(n Note) bool { return n.Code == CodeSaturated }

// SplitSaturation returns the messages of the notes with CodeSaturated, and all other notes.
func SplitSaturation(notes []Note) (saturation []string, others []Note) {
	for _, n := range notes {
		if IsSaturation(n) {
			saturation = append(saturation, n.Message)
		} else {
			others = append(others, n)
		}
	}
	return saturation, others
}

// Saturated returns a sentence for each resource that ran out.
func (r *Report) Saturated() []string {
	saturation, _ := SplitSaturation(r.NoteValues)
	return saturation
}

// SaturationSummary says what was saturated in any of the runs. It returns "" if nothing was, apart from the boot.
func SaturationSummary(runs ...*Report) string {
	text := ""
	for _, r := range runs {
		if len(r.Saturation) == 0 && len(r.Saturated()) > 0 {
			return wasSaturated
		}
		for i := range r.Saturation {
			switch s := &r.Saturation[i]; {
			case s.IsOfBoot():
			case s.Resource == RateLimit && s.Component == "kubelet":
				text = "kubelets reached their rate limit for API requests"
			case s.Resource == RateLimit:
				text = s.Component + " reached its rate limit for API requests"
			default:
				return wasSaturated
			}
		}
	}
	return text
}

const wasSaturated = "the control plane was saturated"
