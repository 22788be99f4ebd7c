package main

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
)

// A fakeStream returns its errors until it has recovered.
type fakeStream struct {
	nats.JetStreamContext
	publishErr, readErr error
	suffix              string // is added to each message
	recovered           time.Time
	texts               []string
}

func (f *fakeStream) untilRecovered(err error) error {
	if time.Now().Before(f.recovered) {
		return err
	}
	return nil
}

func (f *fakeStream) Publish(_ string, data []byte, _ ...nats.PubOpt) (*nats.PubAck, error) {
	f.texts = append(f.texts, string(data)+f.suffix)
	return &nats.PubAck{Sequence: uint64(len(f.texts))}, f.untilRecovered(f.publishErr)
}

func (f *fakeStream) GetMsg(_ string, sequence uint64, _ ...nats.JSOpt) (*nats.RawStreamMsg, error) {
	return &nats.RawStreamMsg{Data: []byte(f.texts[sequence-1])}, f.untilRecovered(f.readErr)
}

func (f *fakeStream) StreamInfo(string, ...nats.JSOpt) (*nats.StreamInfo, error) {
	return nil, f.untilRecovered(f.readErr)
}

func TestOnlyLossesAndEndlessOutagesFail(t *testing.T) {
	for name, c := range map[string]struct {
		stream fakeStream
		lasts  time.Duration
		want   error
	}{
		"a long outage":        {fakeStream{publishErr: nats.ErrTimeout, readErr: nats.ErrTimeout}, 10 * time.Minute, nil},
		"an endless outage":    {fakeStream{readErr: nats.ErrTimeout}, time.Hour, errNotRecovered},
		"nothing is confirmed": {fakeStream{publishErr: nats.ErrTimeout}, time.Hour, errTooFew},
		"a server is behind":   {fakeStream{readErr: nats.ErrMsgNotFound}, *length + 30*time.Second, nil},
		"a lost message":       {fakeStream{readErr: nats.ErrMsgNotFound}, time.Hour, errNoMessage},
		"a lost empty stream":  {fakeStream{publishErr: nats.ErrTimeout, readErr: nats.ErrStreamNotFound}, time.Hour, errNoStream},
		"another message":      {fakeStream{suffix: "x"}, 0, errReplaced},
	} {
		synctest.Test(t, func(t *testing.T) {
			c.stream.recovered = time.Now().Add(c.lasts)
			if err := publishAndCheck(&c.stream); !errors.Is(err, c.want) {
				t.Errorf("%s: the error is %v, want %v", name, err, c.want)
			}
		})
	}
}
