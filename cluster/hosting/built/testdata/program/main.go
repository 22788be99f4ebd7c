// This program does what its arguments name, one after the other. It compiles only with the overlay.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"runtime/pprof"
	"sync"
	"syscall"
	"time"

	"operator/work"
)

var version = "unset"

var actions = map[string]func(){
	"edits":   checkEdits,
	"version": func() { fmt.Println(version) },
	"await":   await,
	"ignore":  func() { signal.Ignore(syscall.SIGTERM) },
	"block":   block,
	"leave":   func() { go block() },
	"exit":    func() { os.Exit(7) },
	"fatal":   func() { go func() { await(); log.Fatal("stopped") }() },
	"crash":   work.Crash,
	"recover": func() { defer func() { _ = recover() }(); work.Crash() },
	"serve":   func() { serve(work.Crash) },
	"serve2":  func() { serveHTTP2(work.Crash) },
	"signals": checkSignals,
	"hangup":  func() { syscall.Kill(os.Getpid(), syscall.SIGHUP) },
	"assert":  func() { assert("before"); go assert("after") },
	"race":    race,
	"label":   label,
	"abort":   func() { serve(func() { panic(http.ErrAbortHandler) }) },
	"multiply": func() {
		go func() {
			for range time.Tick(100 * time.Millisecond) {
				go block()
			}
		}()
	},
	"allocate": func() { keepsTurn(allocate) },
	"collect":  func() { keepsTurn(collect) },
	"lowest":   func() { selectTwice(0) },
	"highest":  func() { selectTwice(2) },
	"up":       func() { rangeAfterDeepEqual(0) },
	"down":     func() { rangeAfterDeepEqual(1) },
	"spin":     func() { besideRunnable(spin) },
	"stall":    func() { besideRunnable(stall) },
	"deadlock": func() { mutex.Lock(); go func() { mutex.Lock() }() },
	"contend": func() {
		go func() {
			for {
				mutex.Lock()
				time.Sleep(250 * time.Millisecond)
				mutex.Unlock()
				time.Sleep(125 * time.Millisecond)
			}
		}()
	},
}

var mutex sync.Mutex

func main() {
	for _, name := range os.Args[1:] {
		actions[name]()
	}
}

// label gives this goroutine, and those that it starts, a label in their stack traces. A module that says go 1.27 needs no GODEBUG for it.
func label() {
	os.Setenv("GODEBUG", os.Getenv("GODEBUG")+",tracebacklabels=1")
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("queue", "a[0]")))
}

// besideRunnable calls a function while other goroutines wait for their turn: one that was woken, and one that has not begun.
func besideRunnable(f func()) {
	wake := make(chan struct{})
	go bystander(wake)
	time.Sleep(time.Second)
	close(wake)
	go bystander(wake)
	f()
}

func bystander(wake <-chan struct{}) { <-wake }

func spin() {
	for {
	}
}

func stall() { syscall.Nanosleep(&syscall.Timespec{Sec: 3600}, nil) }

func block() { select {} }

func await() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	<-ctx.Done()
}

type listener chan net.Conn

func (l listener) Accept() (net.Conn, error) { return <-l, nil }
func (listener) Close() error                { return nil }
func (listener) Addr() net.Addr              { return &net.TCPAddr{} }

// serve lets a server of net/http call a function.
func serve(f func()) {
	l := make(listener)
	go http.Serve(l, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { f() }))
	client, server := net.Pipe()
	l <- server
	fmt.Fprint(client, "GET / HTTP/1.0\r\n\r\n")
	io.ReadAll(client)
}

// serveHTTP2 does the same with HTTP/2, whose server is another package.
func serveHTTP2(f func()) {
	l := make(listener)
	s := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { f() }), Protocols: new(http.Protocols)}
	s.Protocols.SetUnencryptedHTTP2(true)
	go s.Serve(l)
	client, server := net.Pipe()
	l <- server
	go io.Copy(io.Discard, client)
	const settings, get = "\x00\x00\x00\x04\x00\x00\x00\x00\x00", "\x00\x00\x03\x01\x05\x00\x00\x00\x01\x82\x86\x84" // RFC 9113
	fmt.Fprint(client, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"+settings+get)
}
