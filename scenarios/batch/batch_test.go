package batch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

func square(_ context.Context, n int) (int, error) { return n * n, nil }

func codes(notes []reports.Note) (all []reports.Code) {
	for _, n := range notes {
		all = append(all, n.Code)
	}
	return all
}

func TestShardsHaveEachJobOnce(t *testing.T) {
	jobs := []int{1, 2, 3, 4, 5, 6, 7}
	for of := 2; of <= len(jobs); of++ {
		var got []int
		for number := 1; number <= of; number++ {
			notes, err := Run(t.Context(), Options{Shard: Shard{number, of}}, jobs, square, func(_, result int, err error) error {
				got = append(got, result)
				return err
			})
			if err != nil || !slices.Equal(codes(notes), []reports.Code{CodeShard}) {
				t.Fatalf("shard %d/%d: notes %v, error %v", number, of, notes, err)
			}
		}
		if slices.Sort(got); !slices.Equal(got, []int{1, 4, 9, 16, 25, 36, 49}) {
			t.Errorf("%d shards have the results %v", of, got)
		}
	}
	if _, err := Run(t.Context(), Options{Shard: Shard{8, 8}}, jobs, square, nil); err == nil {
		t.Error("a shard without jobs succeeds")
	}
}

func TestPoolAsksAgainAfterEachJobAndKeepsItsSize(t *testing.T) {
	var running atomic.Int32
	pool := Pool[int, int]{Size: 3, Do: func(_ context.Context, depth int) (int, error) {
		defer running.Add(-1)
		if running.Add(1) > 3 {
			return 0, errors.New("more than 3 jobs run at once")
		}
		return depth, nil
	}}
	queue, ended := []int{0}, 0
	err := pool.Run(t.Context(), func() (job int, ok bool) {
		if ok = len(queue) > 0; ok {
			job, queue = queue[0], queue[1:]
		}
		return job, ok
	}, func(_, depth int, err error) error {
		if ended++; depth < 4 {
			queue = append(queue, depth+1, depth+1)
		}
		return err
	})
	if err != nil || ended != 31 {
		t.Errorf("%d jobs ended, want 31; error %v", ended, err)
	}
}

// interrupted runs four jobs with a journal, and interrupts the third, which returns a partial result.
func interrupted(t *testing.T) Options {
	t.Helper()
	o := Options{Jobs: 1, Journal: filepath.Join(t.TempDir(), "journal"), Head: NewHead("test", "", "inputs")}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := Run(ctx, o, []int{1, 2, 3, 4}, func(ctx context.Context, n int) (int, error) {
		if n == 3 {
			cancel()
			return -1, nil
		}
		return square(ctx, n)
	}, func(int, int, error) error { return nil })
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("the interrupted batch returns %v", err)
	}
	return o
}

func TestJournalIsResumedOnlyByTheSameBuildAndInputs(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Head)
		ran    []int
		note   reports.Code
		left   []string
	}{
		"same":   {func(*Head) {}, []int{3, 4}, CodeResumed, nil},
		"build":  {func(h *Head) { h.Build = "other" }, []int{1, 2, 3, 4}, CodeJournalReplaced, []string{".1"}},
		"inputs": {func(h *Head) { h.Inputs = "other" }, []int{1, 2, 3, 4}, CodeJournalReplaced, []string{".1"}},
	} {
		t.Run(name, func(t *testing.T) {
			o := interrupted(t)
			data, err := os.ReadFile(o.Journal)
			if err := errors.Join(err, os.WriteFile(o.Journal, append(data, `{"job":2,"res`...), 0o600)); err != nil {
				t.Fatal(err)
			}
			c.change(&o.Head)
			var ran, results []int
			notes, err := Run(t.Context(), o, []int{1, 2, 3, 4}, func(ctx context.Context, n int) (int, error) {
				ran = append(ran, n)
				return square(ctx, n)
			}, func(_, result int, err error) error {
				results = append(results, result)
				return err
			})
			if err != nil || !slices.Equal(ran, c.ran) || !slices.Equal(results, []int{1, 4, 9, 16}) || !slices.Equal(codes(notes), []reports.Code{c.note}) {
				t.Errorf("ran %v with the results %v, notes %v, error %v", ran, results, notes, err)
			}
			files, err := filepath.Glob(o.Journal + "*")
			for i := range files {
				files[i] = strings.TrimPrefix(files[i], o.Journal)
			}
			if err != nil || !slices.Equal(files, c.left) {
				t.Errorf("files with the suffixes %q are left, want %q; error %v", files, c.left, err)
			}
		})
	}
}

func TestOtherFilesAreNotOverwritten(t *testing.T) {
	for _, text := range []string{"my notes", "{}\n", `{"version":"fauxkube.dev/journal/v9"}` + "\n"} {
		path := filepath.Join(t.TempDir(), "journal")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := OpenJournal[int](path, NewHead("test", "", "")); err == nil {
			t.Errorf("%q is taken for a journal", text)
		}
		if data, err := os.ReadFile(path); err != nil || string(data) != text {
			t.Errorf("%q has become %q, error %v", text, data, err)
		}
	}
}

func failsInThisFunction(message string) { panic(message) }

func TestGuardGroupsPanicsByTheirPlace(t *testing.T) {
	var keys []reports.Key
	for _, inTask := range []bool{false, true} {
		_, err := Guard(Label{Run: "the run"}, func(watch func(*sim.Simulation)) (int, error) {
			s := sim.New(sim.Config{})
			defer s.Close()
			watch(s)
			s.World().After(time.Second, func() {
				if !inTask {
					failsInThisFunction("one wording")
				}
				s.World().Go("task", func(*sim.Task) { failsInThisFunction("another wording") })
			})
			return 0, s.Run(sim.Time(time.Minute))
		})
		var bug *Bug
		if !errors.As(err, &bug) || bug.Code != CodePanic || bug.Site != "batch.failsInThisFunction" || bug.At != time.Second {
			t.Fatalf("%#v", err)
		}
		finding := bug.Finding()
		keys = append(keys, finding.Key())
	}
	if keys[0] != keys[1] {
		t.Errorf("the keys differ: %v", keys)
	}
}

func TestPromptlyWaitsOnlyForJobsThatHaveStopped(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	stuck, abandoned := make(chan struct{}), make(chan struct{})
	defer close(stuck)
	go func() {
		defer close(abandoned)
		for range 2 { // The other job outlasts the patience twice.
			_, err := Promptly(ctx, func(context.Context) (int, error) { <-stuck; return 0, nil })
			if !errors.Is(err, ErrAbandoned) {
				t.Errorf("a job that does not stop returns %v", err)
			}
		}
	}()
	result, err := Promptly(ctx, func(ctx context.Context) (string, error) {
		Stopped(ctx)
		<-abandoned
		return "report", nil
	})
	if <-abandoned; result != "report" || err != nil {
		t.Errorf("a job that has stopped returns %q, %v", result, err)
	}
}

const workerArgument = "worker"

func TestMain(m *testing.M) {
	if len(os.Args) < 2 || os.Args[1] != workerArgument {
		os.Exit(m.Run())
	}
	err := Work(context.Background(), os.Stdin, os.Stdout, func(_ context.Context, job string) (string, error) {
		return Guard(Label{}, func(func(*sim.Simulation)) (string, error) {
			switch job {
			case "panic":
				failsInThisFunction("planted")
			case "die":
				fmt.Fprintln(os.Stderr, "fatal error: out of memory")
				os.Exit(2)
			case "hang":
				time.Sleep(time.Hour)
			case "next":
				fmt.Println("output of a plugin")
			case "fail":
				return "", errors.New("bad input")
			}
			return "done: " + job, nil
		})
	})
	if err != nil {
		os.Exit(1)
	}
}

func TestWorkersSurviveTheirJobs(t *testing.T) {
	workers := &Workers[string, string]{Args: []string{workerArgument}}
	defer workers.Close()
	for job, want := range map[string]reports.Code{"panic": CodePanic, "die": CodeWorkerDied, "hang": CodeHang} {
		if want == CodeHang {
			workers.Timeout = time.Millisecond
		}
		var bug *Bug
		if _, err := workers.Do(t.Context(), job); !errors.As(err, &bug) || bug.Code != want {
			t.Errorf("%s: %v, want a bug with the code %s", job, err, want)
		}
		workers.Timeout = 0
		if result, err := workers.Do(t.Context(), "next"); result != "done: next" || err != nil {
			t.Errorf("after %s: %q, %v", job, result, err)
		}
	}
	if _, err := workers.Do(t.Context(), "fail"); err == nil || errors.As(err, new(*Bug)) {
		t.Errorf("an ordinary error becomes %v", err)
	}
}
