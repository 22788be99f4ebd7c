package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/anishathalye/porcupine"
)

var errNotLinearizable = errors.New("the history is not linearizable")

// firstTimes has the earliest time at which something happened to each value.
type firstTimes map[string]int64

func (f firstTimes) note(value string, time int64) {
	if first, ok := f[value]; !ok || time < first {
		f[value] = time
	}
}

// checkLinearizable gives porcupine no operation without an end, because each would double its search.
// A failed write matters only if its value was found, and has then taken effect by that time. Failed deletions are part of the model.
func (h *history) checkLinearizable() error {
	found := firstTimes{}
	failedDeletions := firstTimes{}
	for _, o := range h.operations {
		if !o.failed {
			found.note(o.found, o.ended)
		} else if o.kind == remove {
			failedDeletions.note(o.expected, o.began)
		}
	}
	byKey := map[string][]porcupine.Operation{}
	for _, o := range h.operations {
		if o.failed {
			foundAt, ok := found[o.value]
			if !ok || !o.kind.hasValue() {
				continue
			}
			o.changed = true
			o.ended = max(o.began, foundAt)
		}
		byKey[o.key] = append(byKey[o.key], porcupine.Operation{Input: o, Call: o.began, Return: o.ended})
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if !porcupine.CheckOperations(register(failedDeletions), byKey[key]) {
			return fmt.Errorf("%w: %s", errNotLinearizable, key)
		}
	}
	return nil
}

// register is the model of one key. A value may vanish at any time after a failed deletion of it was sent.
func register(failedDeletions firstTimes) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, _ any) (bool, any) {
			value := state.(string)
			o := input.(operation)
			if o.changed {
				return o.kind == put || o.expected == value, o.value
			}
			if o.kind.isConditional() && o.found == o.expected {
				return false, value
			}
			sent, ok := failedDeletions[value]
			mayBeAbsent := ok && sent < o.ended
			return o.found == value || o.found == "" && mayBeAbsent, o.found
		},
	}
}
