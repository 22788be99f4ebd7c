// Faulty runs the function that its argument names, and then waits for SIGTERM.
package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"
	"time"

	"example.com/faulty/workqueue"
)

var ctx, _ = signal.NotifyContext(context.Background(), syscall.SIGTERM)

func main() {
	map[string]func(){
		"tidy": workqueue.NewDelaying, "panic": dereference, "recovered": recovers, "fatal": unlocks, "recursion": recurses, "loop": spins,
		"memory": hoards, "multiply": multiplies, "pools": startsPools, "stuck": isStuck, "sleeps": sleeps,
		"queues": leaksQueues, "flag": parses, "exit": exits, "ticks": ticks,
	}[os.Args[1]]()
	<-ctx.Done()
}

func parses() {
	flags := flag.NewFlagSet("manager", flag.ExitOnError)
	flags.Bool("leader-elect", false, "elect a leader")
	flags.Parse([]string{"--leader-election"})
}

func exits() {
	fmt.Fprint(os.Stderr, "panic: only a word\nE0101 10:00:00.000000   12345 main.go:7] lost the lease\nmain.main\n\t/main.go:7\n")
	os.Exit(2)
}

var nowhere *error

func dereference() { fmt.Println(*nowhere) }

// recovers panics in a handler, from which net/http recovers.
func recovers() {
	l, _ := net.Listen("tcp", "127.0.0.1:80")
	go http.Serve(l, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(fmt.Sprint("no widget at ", new(int))) }))
	http.Get("http://127.0.0.1")
}

func unlocks() { new(sync.Mutex).Unlock() }

func recurses() { recurses() }

func spins() {
	for {
	}
}

var hoard [][]byte

func hoards() {
	for len(hoard) < 1000 {
		hoard = append(hoard, slices.Repeat([]byte{1}, 1<<20))
	}
	spins()
}

func multiplies() {
	for range 99 {
		go func() { <-ctx.Done() }()
		time.Sleep(time.Second)
	}
}

func startsPools() {
	for range 8 {
		queue := &workqueue.Type{}
		for range 10 {
			go queue.Get()
		}
		time.Sleep(10 * time.Second)
	}
}

func leaksQueues() {
	for range 99 {
		workqueue.NewDelaying()
		time.Sleep(time.Second)
	}
}

func isStuck() {
	var workers sync.WaitGroup
	workers.Go(func() { <-make(chan int) })
	workers.Wait()
}

func sleeps() { time.Sleep(time.Hour) }

func ticks() {
	for {
		time.Sleep(time.Second)
	}
}
