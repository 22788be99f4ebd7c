//go:build long && linux && amd64

package built

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// payments runs a metered program to its end. Each payment is done in the next turn.
func (p program) payments(t *testing.T, arguments string) (all []turns.Payment, sum turns.Work) {
	t.Helper()
	start := &turns.Start{Controller: "metered", Seed: 1, Time: startTime, Args: strings.Fields("metered " + arguments)}
	process, err := child.Start(start, child.Options{Executable: string(p)})
	must(t, err)
	defer process.Close()
	for turn := new(turns.Turn); ; {
		reply, err := process.Step(turn)
		must(t, err)
		turn = &turns.Turn{At: turn.At + 1000}
		for i := range reply.Outputs {
			if payment, is := turns.PaymentOf(&reply.Outputs[i]); is {
				all, turn.Inputs = append(all, payment), append(turn.Inputs, payment.Done())
				sum.Add(payment.Work)
			}
		}
		switch {
		case reply.Exit != nil && reply.Exit.Code == 0:
			return all, sum
		case reply.Exit != nil || turn.Inputs == nil && reply.Next == turns.Never:
			t.Fatalf("%s has not ended well: %+v", arguments, reply)
		case turn.Inputs == nil:
			turn.At = max(turn.At, reply.Next)
		}
	}
}

func TestMeterCounts(t *testing.T) {
	installedGo(t)
	p := program(filepath.Join(t.TempDir(), "metered"))
	must(t, Build(t.Context(), Request{Folder: "testdata/metered", Package: ".", Output: string(p), Meter: true}))
	if must(t, Check(string(p))); !IsMetered(string(p)) {
		t.Error("the marker does not say that the program is metered")
	}
	// more returns what a million more rounds count.
	more := func(t *testing.T, kind string) turns.Work {
		_, one := p.payments(t, kind+" 1000000 1")
		_, two := p.payments(t, kind+" 2000000 1")
		t.Logf("%+v, and with twice the rounds %+v", one, two)
		return turns.Work{
			Instructions: two.Instructions - one.Instructions, Allocations: two.Allocations - one.Allocations, Bytes: two.Bytes - one.Bytes,
		}
	}
	for _, kind := range []string{"compute", "timer"} {
		t.Run("each round of a loop without calls: "+kind, func(t *testing.T) {
			// A round multiplies, adds, counts, compares and jumps. The compiler may also load the two constants.
			if w := more(t, kind); w.Instructions%1e6 != 0 || w.Instructions < 5e6 || w.Instructions > 8e6 || w.Allocations != 0 {
				t.Errorf("a million rounds count %+v", w)
			}
		})
	}
	t.Run("each allocation", func(t *testing.T) {
		if w := more(t, "allocate"); w.Allocations != 1e6 || w.Bytes != 24e6 {
			t.Errorf("a million allocations of 24 bytes count %+v", w)
		}
	})
	t.Run("the same in each process", func(t *testing.T) {
		first, sum := p.payments(t, "mixed 50 4")
		t.Logf("%d payments of %+v", len(first), sum)
		for range 5 {
			if again, other := p.payments(t, "mixed 50 4"); len(first) < 200 || !slices.Equal(first, again) {
				t.Fatalf("%d payments of %+v, and then %d of %+v", len(first), sum, len(again), other)
			}
		}
	})
	t.Run("the same for each order of two addresses", func(t *testing.T) {
		if up, down := more(t, "ascending"), more(t, "descending"); up != down {
			t.Errorf("a million rounds count %+v, and with the other order %+v", up, down)
		}
	})
	t.Run("a mutex that is held during a payment is no deadlock in the last turn", func(t *testing.T) {
		start := &turns.Start{Controller: "metered", Seed: 1, Time: startTime, Args: strings.Fields("metered locked 1000000 3")}
		process, err := child.Start(start, child.Options{Executable: string(p)})
		must(t, err)
		defer process.Close()
		for turn := new(turns.Turn); ; {
			reply, err := process.Step(turn)
			if must(t, err); turn.Last {
				if len(reply.Breakdowns) > 0 {
					t.Errorf("%+v", reply.Breakdowns)
				}
				return
			}
			turn = &turns.Turn{At: turn.At}
			for i := range reply.Outputs {
				if payment, is := turns.PaymentOf(&reply.Outputs[i]); is {
					turn.Last, turn.Inputs = payment.Instructions > 5e6, append(turn.Inputs, payment.Done())
				}
			}
			if turn.Inputs == nil {
				turn.At = reply.Next
			}
		}
	})
	t.Run("many small goroutines", func(t *testing.T) {
		if _, sum := p.payments(t, "compute 1000 2000"); sum.Instructions < 2000*1000*5 {
			t.Errorf("two million rounds count %+v", sum)
		}
	})
}
