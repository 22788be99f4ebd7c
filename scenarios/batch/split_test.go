package batch

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var (
	someInputs = []Input{{Name: "scenario a", Hash: "1"}, {Name: "scenario b", Hash: "2"}}
	someJobs   = []int{1, 2, 3, 4, 5, 6, 7}
)

// shardBytes runs a shard of someJobs, and returns its part.
func shardBytes(t *testing.T, shard Shard, journal string, do func(context.Context, int) (int, error)) []byte {
	t.Helper()
	s := NewShard([]string{"test", "a"}, shard, journal)
	err := s.Begin(someInputs)
	if err == nil {
		_, err = Run(t.Context(), Options{Split: s, Jobs: 3}, someJobs, do, nil)
	}
	var data bytes.Buffer
	if err := errors.Join(err, s.Part().Write(&data), s.End(true)); err != nil {
		t.Fatal(err)
	}
	return data.Bytes()
}

func partsOf(t *testing.T, of int, do func(context.Context, int) (int, error)) (parts []*Part) {
	t.Helper()
	for n := 1; n <= of; n++ {
		p, err := ReadPart(fmt.Sprint("p", n), bytes.NewReader(shardBytes(t, Shard{n, of}, "", do)))
		if err != nil {
			t.Fatal(err)
		}
		parts = append(parts, p)
	}
	return parts
}

// merged returns what a merge passes to done, and the jobs that it has run itself.
func merged(t *testing.T, parts []*Part) (results, repeated []int, err error) {
	t.Helper()
	s, _, _ := NewMerge(parts, nil)
	if err := s.Begin(someInputs); err != nil {
		return nil, nil, err
	}
	_, err = Run(t.Context(), Options{Split: s}, someJobs, func(ctx context.Context, n int) (int, error) {
		repeated = append(repeated, n)
		return square(ctx, n)
	}, func(_, result int, err error) error {
		results = append(results, result)
		return err
	})
	return results, repeated, err
}

func TestAMergeHasAllResultsInOrder(t *testing.T) {
	for of := 1; of <= len(someJobs)+2; of++ {
		parts := partsOf(t, of, square)
		slices.Reverse(parts)
		results, repeated, err := merged(t, parts)
		if err != nil || len(repeated) > 0 || !slices.Equal(results, []int{1, 4, 9, 16, 25, 36, 49}) {
			t.Errorf("%d shards: %v, with %v repeated: %v", of, results, repeated, err)
		}
	}
}

func TestAMergeRepeatsRunsWithErrors(t *testing.T) {
	results, repeated, err := merged(t, partsOf(t, 2, func(ctx context.Context, n int) (int, error) {
		switch n {
		case 2:
			return 0, errors.New("the disk is full")
		case 5:
			return 0, &Bug{Code: CodePanic}
		}
		return square(ctx, n)
	}))
	if bug := new(Bug); !errors.As(err, &bug) || bug.Code != CodePanic || !slices.Equal(repeated, []int{2, 5}) || !slices.Equal(results[:4], []int{1, 4, 9, 16}) {
		t.Errorf("%v, with %v repeated: %v", results, repeated, err)
	}
}

func TestAnErrorOfAnotherBuildIsNotReplacedByAResult(t *testing.T) {
	for _, failure := range []error{errors.New("the disk is full"), &Bug{Code: CodePanic}} {
		parts := partsOf(t, 1, func(context.Context, int) (int, error) { return 0, failure })
		parts[0].Build = "older"
		_, repeated, err := merged(t, parts)
		if err == nil || len(repeated) > 0 || errors.As(err, new(*Bug)) != errors.As(failure, new(*Bug)) {
			t.Errorf("%v became %v, with %v repeated", failure, err, repeated)
		}
	}
}

func TestPartsThatMakeNoWholeAreNamed(t *testing.T) {
	for _, c := range []struct {
		want   string
		change func(p []*Part) []*Part
	}{
		{"shard 5/5 is missing", func(p []*Part) []*Part { return p[:4] }},
		{"shards 1/5, 3/5 to 5/5 are missing", func(p []*Part) []*Part { return p[1:2] }},
		{"shard 2/5 is given twice", func(p []*Part) []*Part { return append(p, p[1]) }},
		{"p1 (shard 1/4) has a different number of shards than p2", func(p []*Part) []*Part { p[0].Shard.Of = 4; return p }},
		{"p1 (shard 1/5) was written by a different command than p2 (shard 2/5): it lacks a", func(p []*Part) []*Part { p[0].Command = []string{"test"}; return p }},
		{"p3 (shard 3/5) was written by a different build: older", func(p []*Part) []*Part { p[2].Build = "older"; return p }},
		{"p3 (shard 3/5) had different inputs than this folder has: scenario b differs", func(p []*Part) []*Part { p[2].Inputs[1].Hash = "3"; return p }},
		{"it lacks scenario b", func(p []*Part) []*Part { p[2].Inputs = someInputs[:1]; return p }},
		{"scenario c is not here", func(p []*Part) []*Part { p[2].Inputs = append(p[2].Inputs, Input{Name: "scenario c"}); return p }},
		{"p4 (shard 4/5) has planned different runs", func(p []*Part) []*Part { p[3].Batches = nil; return p }},
		{"p2 (shard 2/5) lacks run 7", func(p []*Part) []*Part { delete(p[1].Batches[""].Results, "7"); return p }},
		{"p1 (shard 1/5) and p2 (shard 2/5) both have run 1", func(p []*Part) []*Part { p[1].Batches[""].Results["1"] = []byte("1"); return p }},
		{"p1 (shard 1/5) is damaged", func(p []*Part) []*Part { p[0].Batches[""].Results["1"] = []byte("null"); return p }},
	} {
		if _, _, err := merged(t, c.change(partsOf(t, 5, square))); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

func TestADamagedPartIsRefused(t *testing.T) {
	data := shardBytes(t, Shard{1, 2}, "", square)
	for size := range data {
		if _, err := ReadPart("p", bytes.NewReader(data[:size])); !errors.Is(err, errTruncated) {
			t.Errorf("the first %d of %d bytes: %v", size, len(data), err)
		}
	}
	data[len(data)/2] ^= 1
	if _, err := ReadPart("p", bytes.NewReader(data)); err == nil {
		t.Error("a changed bit is accepted")
	}
	var later bytes.Buffer
	if err := (&Part{Version: "fauxkube.dev/part/v2"}).Write(&later); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadPart("p", &later); err == nil || !strings.Contains(err.Error(), "unknown version") {
		t.Errorf("a later version: %v", err)
	}
}

func TestAResumedShardGivesTheSamePart(t *testing.T) {
	journal := filepath.Join(t.TempDir(), "runs")
	first := NewShard([]string{"test", "a"}, Shard{1, 2}, journal)
	if err := first.Begin(someInputs); err != nil {
		t.Fatal(err)
	}
	results, err := Open[int](first, "", "")
	if err := errors.Join(err, results.Put("5", 25), first.End(false)); err != nil {
		t.Fatal(err)
	}
	resumed := shardBytes(t, Shard{1, 2}, journal, func(ctx context.Context, n int) (int, error) {
		if n == 5 {
			t.Error("a finished job has run again")
		}
		return square(ctx, n)
	})
	if !bytes.Equal(resumed, shardBytes(t, Shard{1, 2}, "", square)) {
		t.Error("the parts differ")
	}
	if _, err := os.Stat(journal); err == nil {
		t.Error("the journal is still there")
	}
}
