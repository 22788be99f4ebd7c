// This program uses the volume at /data as its first argument says, and prints what it finds.
package main

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	check(os.Chdir("/data"))
	go map[string]func(){
		"write": write, "raw": writeAndSyncRaw, "fill": fill, "poll": poll, "look": look, "linger": linger,
		"hoard": hoard,
	}[os.Args[1]]()
	<-stop
	check(must(os.Open("/data")).Sync())
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func call(_, _ uintptr, failure syscall.Errno) {
	if failure != 0 {
		panic(failure)
	}
}

const text = "payload"

func create(name string, flags int) *os.File {
	return must(os.OpenFile(name, os.O_CREATE|os.O_RDWR|flags, 0o600))
}

func written(name string, flags int) *os.File {
	f := create(name, flags)
	must(f.WriteString(text))
	return f
}

func mapped(name string) []byte {
	f := create(name, 0)
	check(f.Truncate(1 << 30))
	check(f.Sync())
	data := must(syscall.Mmap(int(f.Fd()), 0, 1<<30, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
	check(f.Close())
	copy(data, text)
	return data
}

func renamed(name string) {
	check(written(name+".new", 0).Sync())
	check(os.Rename(name+".new", name))
}

// ways put the text into a file. Those whose names begin with "safe" make it durable.
var ways = []struct {
	name  string
	write func(name string)
}{
	{"safe-sync", func(name string) {
		written(name, 0)
		syscall.Sync()
	}},
	{"plain", func(name string) { written(name, 0) }},
	{"mapped", func(name string) { mapped(name) }},
	{"safe-fsync", func(name string) { check(written(name, 0).Sync()) }},
	{"safe-osync", func(name string) { written(name, os.O_SYNC) }},
	{"safe-writev", func(name string) {
		data := []byte(text)
		parts := []syscall.Iovec{{Base: &data[0], Len: 3}, {Base: &data[3], Len: 4}}
		call(syscall.Syscall(syscall.SYS_WRITEV, create(name, syscall.O_DSYNC).Fd(), uintptr(unsafe.Pointer(&parts[0])), 2))
	}},
	{"safe-copy", func(name string) {
		f := create(name, 0)
		check(syscall.Fallocate(int(f.Fd()), 0, 0, 1<<16))
		must(io.Copy(f, must(os.Open("plain"))))
		check(syscall.Fdatasync(must(syscall.Dup(int(f.Fd())))))
	}},
	{"safe-msync", func(name string) {
		call(syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&mapped(name)[0])), 4096, syscall.MS_SYNC))
	}},
	{"safe-folder/link", func(string) {
		check(os.Mkdir("new", 0o700))
		renamed("new/file")
		check(os.Link("new/file", "new/link"))
		check(os.Rename("new", "safe-folder"))
		check(must(os.Open(".")).Sync())
	}},
	{"renamed", renamed},
}

// copies makes it nearly certain that a loss of power hits each unsafe way.
const copies = 8

// write writes at its first start, and reads at the later ones.
func write() {
	_, err := os.Stat("0")
	for i := range copies {
		check(os.MkdirAll(fmt.Sprint(i), 0o700))
	}
	for _, way := range ways {
		for i := range copies {
			check(os.Chdir(fmt.Sprint("/data/", i)))
			if err != nil {
				way.write(way.name)
			} else if !hasText(way.name) {
				fmt.Println("lost", way.name)
			}
		}
	}
	fmt.Println("found files:", err == nil)
}

// writeAndSyncRaw calls sync past the handlers of system calls, as golang.org/x/sys/unix does.
func writeAndSyncRaw() {
	const unreplaced = 1 << 20
	write()
	syscall.Syscall(syscall.SYS_SYNC|unreplaced, 0, 0, 0)
}

func hasText(name string) bool {
	data := make([]byte, len(text))
	f, err := os.Open(name)
	if err == nil {
		_, err = f.Read(data)
	}
	return err == nil && string(data) == text
}

func space() string {
	var s syscall.Statfs_t
	check(syscall.Statfs("/data", &s))
	return fmt.Sprint(int64(s.Bavail)*s.Bsize>>10, " of ", int64(s.Blocks)*s.Bsize>>10, " KiB")
}

func fill() {
	fmt.Println("begins with", space())
	check(create("sparse", 0).Truncate(1 << 30))
	check(syscall.Fallocate(int(create("reserved", 0).Fd()), 0, 0, 1<<20))
	large := create("large", 0)
	n, err := large.WriteString(strings.Repeat("x", 4<<20))
	fmt.Println("wrote", n>>10, "KiB:", err, space())
	written("reserved", 0)
	check(os.Remove("large"))
	fmt.Println("removed, but open:", space())
	check(large.Close())
	fmt.Println("ends with", space())
}

// poll prints each change of the result of writing and syncing.
func poll() {
	last := "nothing"
	for range time.Tick(time.Second) {
		began := time.Now()
		f, err := os.Create("/data/log")
		if err == nil {
			if _, err = f.WriteString(text); err == nil {
				err = f.Sync()
			}
			f.Close()
		}
		if result := fmt.Sprint(err, " in ", time.Since(began).Round(time.Second)); result != last {
			fmt.Println(last, "then", result)
			last = result
		}
	}
}

// linger writes until it is killed.
func linger() {
	signal.Ignore(syscall.SIGTERM)
	for f := create("log", os.O_APPEND); ; time.Sleep(100 * time.Millisecond) {
		must(f.WriteString(text))
	}
}

func look() {
	time.Sleep(time.Second)
	for _, name := range []string{"/data/file", "/tmp/file"} {
		fmt.Println(name, "has the age", time.Since(must(written(name, 0).Stat()).ModTime()))
	}
	began := time.Now()
	check(written("file", 0).Sync())
	fmt.Println("a sync takes time:", time.Since(began) > 0)
	for _, name := range []string{"a", "b", "c"} {
		raw := []byte("/data/" + name + "\x00") // as golang.org/x/sys/unix passes it
		call(syscall.Syscall(syscall.SYS_MKDIRAT, 0, uintptr(unsafe.Pointer(&raw[0])), 0o700))
	}
	fmt.Println("entries", must(must(os.Open(".")).Readdirnames(0)), "inode", must(os.Stat("c")).Sys().(*syscall.Stat_t).Ino)
	fmt.Println(os.Rename("/tmp/file", "/data/moved"))
}

// hoard writes 2 MiB to the file in the second argument, soon after its start. It adds a link and a hole, which take no space.
func hoard() {
	time.Sleep(time.Millisecond)
	f := create(os.Args[2], 0)
	must(f.WriteString(strings.Repeat("x", 2<<20)))
	check(f.Truncate(1 << 30))
	_ = os.Link(os.Args[2], os.Args[2]+".link") // An earlier start may have made it.
}
