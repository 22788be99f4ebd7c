package recording

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// List writes the header and all that the controllers sent as text, without a simulation. With bodies, it includes those of requests
// and answers, which can contain the values of Secrets. It takes the place of the Reader's one replay.
func (r *Reader) List(w io.Writer, bodies bool) error {
	l := listing{bufio.NewWriter(w), bodies}
	l.line("scenario  %s, seed %d, mode %s", r.Scenario, r.Seed, r.Mode)
	l.line("command   %s", r.Command)
	l.line("build     %s", r.Build)
	l.line("images    %s", strings.Join(r.Images, ", "))
	l.line("digest    %s", r.Digest)
	l.line("outcome   %s", r.Outcome)
	l.line("")
	for {
		e, err := r.next()
		if errors.Is(err, io.EOF) {
			return l.out.Flush()
		} else if err != nil {
			return errors.Join(err, l.out.Flush())
		}
		if who := fmt.Sprintf("process %d", e.guest+1); e.reply == nil {
			l.line("%s starts", who)
		} else {
			l.reply(who, e.reply)
		}
	}
}

// listing is the output of List.
type listing struct {
	out    *bufio.Writer
	bodies bool
}

// line escapes what a terminal would not print.
func (l listing) line(format string, args ...any) {
	var text []byte
	for _, c := range fmt.Sprintf(format, args...) {
		if strconv.IsPrint(c) {
			text = append(text, string(c)...)
		} else {
			text = append(text, strings.Trim(strconv.QuoteRune(c), "'")...)
		}
	}
	_, _ = l.out.Write(append(text, '\n')) // Flush returns the error.
}

func (l listing) reply(who string, r *turns.Reply) {
	for _, o := range r.Outputs {
		switch p, isPayment := turns.PaymentOf(&o); {
		case isPayment:
			l.line("%s works: %d instructions, and %d allocations of %d bytes", who, p.Instructions, p.Allocations, p.Bytes)
			continue // The body has only these numbers.
		case o.Kind == turns.FromProcess:
			l.line("%s reports an event of the kind %q", who, o.Method)
		case o.Kind == turns.ToDisk:
			l.line("%s uses a volume: %s %s", who, o.Method, o.URL)
		case o.Kind == turns.Request:
			l.line("%s sends request %d: %s %s", who, o.ID, o.Method, o.URL)
		case o.Kind == turns.ToNetwork:
			l.line("%s uses socket %d: %s", who, o.ID, strings.TrimSpace(o.Socket().Event.String()+" "+o.URL))
		case o.Kind == turns.Cancel:
			l.line("%s cancels request %d", who, o.ID)
		case o.Kind == turns.Ports:
			l.line("%s listens at the ports [%s]", who, o.Body)
		case o.URL != "":
			l.line("%s answers the probe %s with status %d", who, o.URL, o.Status)
		case o.Status == 0:
			l.line("%s panics in webhook call %d", who, o.ID)
		default:
			l.line("%s answers webhook call %d with status %d", who, o.ID, o.Status)
		}
		if l.bodies && len(o.Body) > 0 {
			l.line("    %s", readable(o.Body))
		}
	}
	for _, address := range r.Outside {
		l.line("%s asks for %s, which is outside of the simulation", who, address)
	}
	for _, b := range r.Breakdowns {
		l.line("%s %s", who, b.Message)
		for _, call := range b.Stack {
			l.line("    %s", call)
		}
	}
	if r.Exit != nil {
		if l.line("%s exits with status %d", who, r.Exit.Code); r.Exit.Message != "" {
			l.line("    %s", r.Exit.Message)
		}
	}
}

// readable returns a body as one line of JSON, or else quoted.
func readable(body []byte) string {
	if o, _, err := protobuf.NewSerializer(api.Scheme, api.Scheme).Decode(body, nil, nil); err == nil {
		if text, err := json.Marshal(o); err == nil {
			return string(text)
		}
	}
	var compact bytes.Buffer
	if json.Compact(&compact, body) != nil {
		return strconv.Quote(string(body))
	}
	return compact.String()
}
