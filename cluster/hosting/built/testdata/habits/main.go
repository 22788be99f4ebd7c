// Habits does what keeps controllers from repeating, and prints a hash of the result of each habit.
package main

import (
	"context"
	"fmt"
	"hash/fnv"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// atStart is the order of a map during initialization.
var atStart = stringKeys()

func main() {
	show("init", atStart)
	show("strings", stringKeys())
	show("pointers", pointerKeys())
	show("contexts", cancellations())
	show("select", selections())
	show("timers", append(sleepers(), selectedTimers()...))
	show("random", rand.Perm(50))
	show("race", race())
	if len(os.Args) > 1 {
		show("mutex", waitForMutex())
	}
}

func show(name string, order []int) {
	h := fnv.New64a()
	fmt.Fprint(h, order)
	fmt.Println(name, h.Sum64())
}

func stringKeys() []int {
	m := map[string]int{}
	for i := range 100 {
		m[strconv.Itoa(i)] = i
	}
	return slices.Collect(maps.Values(m))
}

var garbage []byte

// litter makes the garbage collector run, at moments that depend on the host.
func litter() { garbage = make([]byte, 1<<12+syscall.Gettid()%1000*16) }

func pointerKeys() []int {
	type pair struct{ a, b *[8]int }
	single, pairs := map[*[8]int]int{}, map[pair]int{}
	for i := range 5000 {
		litter()
		key := new([8]int)
		single[key], pairs[pair{key, nil}] = i, i
		if i%3 == 0 {
			delete(single, key)
		}
	}
	runtime.GC()
	for key, i := range single {
		if pairs[pair{key, nil}] != i || single[key] != i {
			panic("a key was lost")
		}
	}
	return slices.AppendSeq(slices.Collect(maps.Values(single)), maps.Values(pairs))
}

// selectedTimers waits for two timers at once. The host decides which of them has the lower address.
func selectedTimers() []int {
	return together(func(i int, report func()) {
		soon, late := time.NewTimer(time.Hour), time.NewTimer(time.Hour)
		if syscall.Gettid()>>(i%8)&1 == 0 {
			soon, late = late, soon
		}
		soon.Reset(time.Second)
		select {
		case <-soon.C:
			report()
		case <-late.C:
		}
	})
}

// together runs 30 goroutines, and returns the order in which they report.
func together(work func(i int, report func())) (order []int) {
	var mutex sync.Mutex
	var group sync.WaitGroup
	for i := range 30 {
		group.Go(func() {
			work(i, func() {
				mutex.Lock()
				defer mutex.Unlock()
				order = append(order, i)
			})
		})
	}
	group.Wait()
	return order
}

func cancellations() []int {
	parent, cancel := context.WithCancel(context.Background())
	time.AfterFunc(time.Second, cancel)
	return together(func(_ int, report func()) {
		ctx, stop := context.WithCancel(parent)
		defer stop()
		<-ctx.Done()
		report()
	})
}

func selections() (order []int) {
	closed := make(chan int)
	close(closed)
	for range 64 {
		select {
		case <-closed:
			order = append(order, 0)
		case <-closed:
			order = append(order, 1)
		}
	}
	return order
}

func sleepers() []int {
	return together(func(_ int, report func()) {
		time.Sleep(time.Second)
		report()
	})
}

// race has goroutines that allocate, call the system, use coroutines and exceed their time slice.
func race() []int {
	return together(func(i int, report func()) {
		next, stop := iter.Pull(slices.Values(make([]int, 300)))
		defer stop()
		for n := 0; ; n++ {
			if _, ok := next(); !ok {
				return
			}
			litter()
			switch {
			case n%100 == 0:
				runtime.Gosched()
			case n == 50:
				_, _ = os.ReadDir(os.TempDir())
			case n == 150 && i%10 == 0:
				for x := range 20_000_000 {
					garbage[0] += byte(x)
				}
			}
			report()
		}
	})
}

// waitForMutex never ends unless the clock goes on while goroutines wait for a mutex.
func waitForMutex() []int {
	var mutex sync.Mutex
	return together(func(_ int, report func()) {
		mutex.Lock()
		defer mutex.Unlock()
		time.Sleep(time.Second)
		report()
	})
}
