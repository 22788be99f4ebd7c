// Command client uses etcd, and exits with code 1 if etcd breaks a guarantee or never recovers. Outages alone do not fail it.
// It prints a line for each check that fails. The last line is the closest to the cause.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

var (
	endpoints     = flag.String("endpoints", "", "the members, separated by commas")
	certificates  = flag.String("certificates", "", "a folder with ca.crt, tls.crt and tls.key, for TLS")
	length        = flag.Duration("for", time.Minute, "how long to read and write")
	until         = flag.String("until", "", "a file that ends the load earlier, when it is no longer empty")
	pause         = flag.Duration("pause", 500*time.Millisecond, "the mean pause between the operations of a worker")
	workers       = flag.Int("workers", 1, "the number of workers for each member")
	least         = flag.Int("least", 40, "the number of reads, and of writes, that must succeed; the load goes on until then")
	serializable  = flag.Bool("serializable", false, "read without asking the leader, which is not linearizable")
	watching      = flag.Float64("watch", 0, "the chance, from 0 to 1, that this run watches each member")
	leasing       = flag.Float64("lease", 0, "the chance that this run keeps a lease alive through each member")
	compacting    = flag.Float64("compact", 0, "the chance that this run compacts")
	defragmenting = flag.Float64("defragment", 0, "the chance that this run defragments")
)

const (
	// patience is the time that etcd gets to recover. It is three times the kubelet's longest back-off.
	patience = 15 * time.Minute
	// retryPause follows a failed request.
	retryPause = 250 * time.Millisecond
	timeOfDay  = "15:04:05.000"
)

// A member is a connection to one member of etcd.
type member struct {
	*clientv3.Client
	number int
}

func main() {
	flag.Parse()
	log.SetFlags(0)
	var members []member
	for number, endpoint := range strings.Split(*endpoints, ",") {
		client, err := connect(endpoint)
		if err != nil {
			log.Fatal(err)
		}
		members = append(members, member{client, number})
	}
	if err := run(members); err != nil {
		log.Fatal(err)
	}
	log.Print("the history is linearizable, and each member has all confirmed writes")
}

func run(members []member) error {
	var h history
	var watches []*watch
	if chosen("watches", *watching) {
		for _, m := range members {
			watches = append(watches, startWatch(m))
		}
	}
	leaseErr := load(members, &h)
	states, recoveryErr := finalStates(members, &h)
	var streams []stream
	for _, w := range watches {
		if recoveryErr == nil {
			recoveryErr = w.await(states[w.member.number].revision)
		}
		streams = append(streams, w.stop()...)
	}
	log.Printf("%d reads and %d writes succeeded, of %d operations", h.reads, h.writes, len(h.operations))
	return errors.Join(
		h.checkProgress(*least),
		recoveryErr,
		leaseErr,
		checkWatchOrder(streams),
		checkWatchContents(streams, h.operations),
		h.checkLinearizable(),
		h.checkRevisions(),
		checkEqual(states),
		checkCounters(states, h.operations),
	)
}

// chosen decides whether this run uses a feature. One feature can hide the bugs of another: a compaction ends a watch that is behind.
func chosen(feature string, chance float64) bool {
	if rand.Float64() >= chance {
		return false
	}
	log.Print("this run uses ", feature)
	return true
}

// load returns when the time is over and enough operations have succeeded. Its error is that of the leases.
func load(members []member, h *history) error {
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	for number := range *workers * len(members) {
		w := worker{name: fmt.Sprint(number), member: members[number%len(members)], history: h}
		group.Go(func() { repeat(ctx, *pause, w.step) })
	}
	leaseErrs := make([]error, len(members))
	if chosen("leases", *leasing) {
		for i, m := range members {
			group.Go(func() { leaseErrs[i] = keepLeases(ctx, m) })
		}
	}
	anyMember := func() member { return members[rand.N(len(members))] }
	if chosen("compaction", *compacting) {
		group.Go(func() { repeat(ctx, time.Second, func() { compact(anyMember(), h.lastRevision.Load()) }) })
	}
	if chosen("defragmentation", *defragmenting) {
		group.Go(func() { repeat(ctx, time.Second, func() { defragment(anyMember()) }) })
	}
	waitUntil(*length, isStopped)
	waitUntil(patience, func() bool { return h.checkProgress(*least) == nil })
	cancel()
	group.Wait()
	return errors.Join(leaseErrs...)
}

func isStopped() bool {
	info, err := os.Stat(*until)
	return err == nil && info.Size() > 0
}

func repeat(ctx context.Context, meanPause time.Duration, action func()) {
	for sleep(ctx, rand.N(2*meanPause+1)) {
		action()
	}
}

// sleep reports whether the whole time has passed.
func sleep(ctx context.Context, length time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
	return ctx.Err() == nil
}

func waitUntil(limit time.Duration, condition func() bool) bool {
	end := time.Now().Add(limit)
	for !condition() {
		if !time.Now().Before(end) {
			return false
		}
		time.Sleep(retryPause)
	}
	return true
}

func connect(endpoint string) (*clientv3.Client, error) {
	config := clientv3.Config{
		Endpoints: []string{endpoint}, Logger: zap.NewNop(), DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 2 * time.Second,
	}
	if *certificates != "" {
		files := transport.TLSInfo{
			TrustedCAFile: filepath.Join(*certificates, "ca.crt"),
			CertFile:      filepath.Join(*certificates, "tls.crt"),
			KeyFile:       filepath.Join(*certificates, "tls.key"),
		}
		var err error
		if config.TLS, err = files.ClientConfig(); err != nil {
			return nil, err
		}
	}
	return clientv3.New(config)
}

// call gives requests a time limit.
func (m member) call(requests func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second) // An election takes up to 2 s.
	defer cancel()
	err := requests(ctx)
	if err != nil {
		m.ActiveConnection().ResetConnectBackoff() // A member that has just returned is the most interesting one.
	}
	return err
}
