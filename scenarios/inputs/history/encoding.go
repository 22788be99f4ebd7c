package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// storedChange is a Change in a file.
type storedChange struct {
	At         Moment          `json:"at"`
	Verb       Verb            `json:"verb"`
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Fields     []string        `json:"fields,omitempty"`
	Finished   bool            `json:"finished,omitempty"`
	Object     json.RawMessage `json:"object"`
}

// MarshalJSON implements json.Marshaler.
func (c Change) MarshalJSON() ([]byte, error) {
	r := api.ResourceOf(c.Object)
	object, err := json.Marshal(c.Object)
	if err != nil {
		return nil, err
	}
	return json.Marshal(storedChange{
		At: c.At, Verb: c.Verb, APIVersion: r.APIVersion(), Kind: r.Kind, Fields: c.Fields, Finished: c.Finished, Object: object,
	})
}

// UnmarshalJSON implements json.Unmarshaler. Check finds a kind that is not replayed.
func (c *Change) UnmarshalJSON(data []byte) error {
	var stored storedChange
	if err := json.Unmarshal(data, &stored); err != nil {
		return err
	}
	*c = Change{At: stored.At, Verb: stored.Verb, Fields: stored.Fields, Finished: stored.Finished}
	if r := api.ForKind(stored.APIVersion, stored.Kind); slices.Contains(Kinds(), r) {
		c.Object = r.New()
		return json.Unmarshal(stored.Object, c.Object)
	}
	return nil
}

// Longest is the most that a history may last: a month.
const Longest Moment = 31 * 24 * 60 * 60 * 1000

// Check returns the first field of a history from a file that a Recorder would not have written, and what is wrong with it.
func (h *History) Check() (field string, err error) {
	isOutside := func(m Moment) bool { return m < Never || m > h.End }
	if h.End < 0 || h.End > Longest {
		return "end", fmt.Errorf("want 0 to %d milliseconds", Longest)
	}
	var last Moment
	for i, c := range h.Changes {
		if err := c.check(); err != nil {
			return fmt.Sprintf("changes[%d]", i), err
		}
		if c.At < last || c.At > h.End {
			return fmt.Sprintf("changes[%d].at", i), errors.New("want a time from that of the change before it to the end")
		}
		last = c.At
	}
	if i := slices.IndexFunc(h.Pods, func(p *Pod) bool { return p == nil || slices.ContainsFunc(p.At[:], isOutside) }); i >= 0 {
		return fmt.Sprintf("pods[%d]", i), errors.New("want a pod with times up to the end")
	}
	if i := slices.IndexFunc(h.Rollouts, func(r *Rollout) bool { return r == nil || isOutside(r.At) || isOutside(r.Converged) }); i >= 0 {
		return fmt.Sprintf("rollouts[%d]", i), errors.New("want a roll-out with times up to the end")
	}
	return "", nil
}

func (c *Change) check() error {
	if c.Object == nil || c.Object.GetName() == "" {
		return errors.New("want an object with a name, of a kind that is replayed")
	}
	verbs := []Verb{Create, Update, Delete, Evict}
	if api.ResourceOf(c.Object) == api.Nodes {
		verbs = []Verb{Create, Update, Delete, Drain, Fail, Recover}
	}
	if !slices.Contains(verbs, c.Verb) {
		return fmt.Errorf("want one of the verbs %v", verbs)
	}
	if i := slices.IndexFunc(c.Fields, func(name string) bool { return !fieldOf(c.Object, name).IsValid() }); i >= 0 {
		return fmt.Errorf("%.40q is not a field that is replayed", c.Fields[i])
	}
	return nil
}
