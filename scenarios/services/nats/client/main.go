// Command client publishes to a stream of NATS JetStream with three replicas. It exits with code 1 if the stream or a confirmed message
// is missing in the end, or if NATS never recovers. Outages alone do not fail it.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"time"

	"github.com/nats-io/nats.go"
)

var (
	servers = flag.String("servers", "", "the servers, separated by commas")
	length  = flag.Duration("for", time.Minute, "how long to publish")
	least   = flag.Int("least", 20, "the number of messages that must be confirmed; the load is repeated until then")
)

const (
	stream = "orders"
	// patience is the time that NATS gets to recover. It is three times the kubelet's longest back-off.
	patience = 15 * time.Minute
	// denials is how often NATS must say that something does not exist. A server that is behind may say so for a while.
	denials = 30
)

var (
	errNoStream     = errors.New("confirmed data is lost: the stream does not exist")
	errNoMessage    = errors.New("confirmed data is lost: a message does not exist")
	errReplaced     = errors.New("confirmed data is lost: a message is replaced")
	errNotRecovered = errors.New("NATS has not recovered")
	errTooFew       = errors.New("too few messages were confirmed")
)

type message struct {
	sequence uint64
	text     string
}

func main() {
	flag.Parse()
	log.SetFlags(0)
	if err := run(); err != nil {
		log.Fatal(err)
	}
	log.Print("the stream has all confirmed messages")
}

func run() error {
	connection, err := nats.Connect(*servers, nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1), nats.PingInterval(2*time.Second))
	if err != nil {
		return err
	}
	defer connection.Close()
	js, err := connection.JetStream(nats.MaxWait(2 * time.Second))
	if err != nil {
		return err
	}
	err = retry(func() error {
		_, err := js.AddStream(&nats.StreamConfig{Name: stream, Replicas: 3})
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot create the stream: %w", err)
	}
	return publishAndCheck(js)
}

func publishAndCheck(js nats.JetStreamContext) error {
	var confirmed []message
	end := time.Now().Add(*length + patience)
	for round := 0; time.Now().Before(end); round++ {
		confirmed = append(confirmed, publish(js, round)...)
		log.Printf("%d messages were confirmed", len(confirmed))
		if err := check(js, confirmed); err != nil || len(confirmed) >= *least {
			return err
		}
	}
	return fmt.Errorf("%w: want %d", errTooFew, *least)
}

func publish(js nats.JetStream, round int) (confirmed []message) {
	end := time.Now().Add(*length)
	for n := 0; time.Now().Before(end); n++ {
		text := fmt.Sprint(round, "-", n)
		if answer, err := js.Publish(stream, []byte(text)); err == nil {
			confirmed = append(confirmed, message{answer.Sequence, text})
		}
		time.Sleep(250 * time.Millisecond)
	}
	return confirmed
}

func check(js nats.JetStreamManager, confirmed []message) error {
	for _, m := range confirmed {
		var stored *nats.RawStreamMsg
		err := retry(func() (err error) {
			stored, err = js.GetMsg(stream, m.sequence)
			return err
		})
		if err != nil {
			return fmt.Errorf("%w (message %d)", err, m.sequence)
		}
		if string(stored.Data) != m.text {
			return fmt.Errorf("%w: %d was %q, and is now %q", errReplaced, m.sequence, m.text, stored.Data)
		}
	}
	return retry(func() error {
		_, err := js.StreamInfo(stream)
		return err
	})
}

// retry repeats a request until it succeeds, or until it is clear why it does not.
func retry(try func() error) error {
	end := time.Now().Add(patience)
	var noStream, noMessage int
	for {
		err := try()
		switch {
		case err == nil:
			return nil
		case errors.Is(err, nats.ErrStreamNotFound):
			noStream++
		case errors.Is(err, nats.ErrMsgNotFound):
			noMessage++
		}
		switch {
		case noStream == denials:
			return errNoStream
		case noMessage == denials:
			return errNoMessage
		case time.Now().After(end):
			return fmt.Errorf("%w: %w", errNotRecovered, err)
		}
		time.Sleep(2 * time.Second)
	}
}
