package keyed

import (
	"maps"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

// The hashes have few values, some at the end of the table, so that searches collide and wrap around.
func TestTableEqualsAMapDespiteCollisions(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		hashes := rapid.SliceOfN(rapid.Int64Range(-4, 4), 30, 30).Draw(t, "hashes")
		var table Table[int, int]
		model := map[int]int{}
		for step, key := range rapid.SliceOfN(rapid.IntRange(0, len(hashes)-1), 50, 200).Draw(t, "keys") {
			if p, ok := table.Find(uint64(hashes[key]<<32), key); ok {
				table.Delete(p)
				delete(model, key)
			} else {
				table.Insert(uint64(hashes[key]<<32), key, step)
				model[key] = step
			}
			found := map[int]int{}
			for key, hash := range hashes {
				if p, ok := table.Find(uint64(hash<<32), key); ok {
					found[key] = *table.Value(p)
				}
			}
			listed := map[int]int{}
			for p, value := range table.All() {
				listed[table.Key(p)] = value
			}
			if !maps.Equal(found, model) || !maps.Equal(listed, model) || table.Len() != len(model) {
				t.Fatalf("finds %v and lists %v, want %v", found, listed, model)
			}
		}
	})
}

func TestSortedIsInOrderWhetherOrNotTheOrderWasKept(t *testing.T) {
	var s Sorted[int]
	model := map[string]int{}
	step, dropped := 0, 0
	pauses := []int{1, 10, 500, 3, 60, 1000, 1, 200, 2000}
	for _, pause := range pauses {
		for range pause {
			step++
			key := strconv.Itoa(step * step % 307)
			if p, ok := s.Find(key); ok {
				s.Delete(p)
				delete(model, key)
			} else {
				s.Insert(key, step)
				model[key] = step
			}
		}
		if s.order == nil {
			dropped++
		}
		var got []string
		s.Ascend("2", func(key string, p Place) bool {
			if got = append(got, key); *s.Value(p) != model[key] {
				t.Errorf("%s has the value %d, want %d", key, *s.Value(p), model[key])
			}
			return true
		})
		if want := slices.DeleteFunc(slices.Sorted(maps.Keys(model)), func(key string) bool { return key < "2" }); !slices.Equal(got, want) {
			t.Fatalf("after %d changes: %v, want %v", step, got, want)
		}
	}
	if dropped < 3 || dropped == len(pauses) {
		t.Errorf("the order was dropped in %d of %d pauses, want the long ones", dropped, len(pauses))
	}
}
