// Command metered works for a number of rounds in each of some goroutines, and prints how long that has taken in nanoseconds.
// Its arguments are the kind of work, the rounds and the goroutines. With one more argument, it then fails.
package main

import (
	"crypto/aes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"
	"unique"
)

var (
	mutex sync.Mutex
	sum   uint64
	kept  *[3]*int
)

var kinds = map[string]func(rounds int){
	"compute": compute,
	"locked": func(rounds int) {
		mutex.Lock()
		defer mutex.Unlock()
		compute(rounds)
	},
	"timer": func(rounds int) {
		done := make(chan struct{})
		time.AfterFunc(0, func() { compute(rounds); close(done) })
		<-done
	},
	"allocate": func(rounds int) {
		for range rounds {
			kept = new([3]*int) // Go has a separate allocator for such small sizes.
		}
	},
	"mixed":      mixed,
	"ascending":  func(rounds int) { encrypt(rounds, buffers[0][:], buffers[1][:]) },
	"descending": func(rounds int) { encrypt(rounds, buffers[1][:], buffers[0][:]) },
}

func compute(rounds int) {
	x := uint64(1)
	for range rounds {
		x = x*6364136223846793005 + 1442695040888963407
	}
	sum += x
}

var buffers [2][aes.BlockSize]byte

// encrypt calls functions that compare the addresses of two slices, to find out whether they overlap.
func encrypt(rounds int, to, from []byte) {
	block, _ := aes.NewCipher(make([]byte, 16))
	for range rounds {
		block.Encrypt(to, from)
		_ = slices.Replace(to, 0, len(to)/2, from[:len(to)/2]...)
		_ = slices.Insert(to[:2], 1, from[:2]...)
	}
}

type tree struct {
	Name     string
	Children []*tree
}

// mixed uses pools, type assertions, weak pointers, files, a map of addresses and printed addresses.
// Its number of collections depends on the host.
func mixed(rounds int) {
	for round := range rounds {
		var first, second tree
		for i := range 40 {
			first.Children = append(first.Children, &tree{Name: unique.Make(fmt.Sprint(round%3, i)).Value()})
		}
		text, _ := json.Marshal(first)
		if err := json.Unmarshal(text, &second); err != nil || !reflect.DeepEqual(first, second) {
			panic("the copy differs")
		}
		if err := os.WriteFile("/tmp/tree", text, 0o600); err != nil {
			panic(err)
		}
		for _, digit := range fmt.Sprintf("%p", first.Children[0]) {
			compute(int(digit))
		}
		var host runtime.MemStats
		runtime.ReadMemStats(&host)
		collect[host.LastGC/1000%2]()
	}
}

// Both functions are in the runtime, so the choice is not counted.
var collect = [2]func(){runtime.GC, runtime.UnlockOSThread}

func main() {
	rounds, _ := strconv.Atoi(os.Args[2])
	goroutines, _ := strconv.Atoi(os.Args[3])
	time.Sleep(5 * time.Second) // The kubelet uses the same cores when a container starts.
	began := time.Now()
	var all sync.WaitGroup
	for range goroutines {
		all.Go(func() { kinds[os.Args[1]](rounds) })
	}
	all.Wait()
	fmt.Println("took", time.Since(began).Nanoseconds())
	if len(os.Args) > 4 {
		os.Exit(1)
	}
}
