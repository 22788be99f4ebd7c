package serve

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// get opens an answer, which ends with ctx.
func get(ctx context.Context, server *Server, path string) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL()+path, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+server.Token)
	return clientFor(server).Do(r)
}

// With the clock stopped, a watch gets all its initial events, and those of writes. When its client goes, it ends in the cluster too.
func TestWatchOnAStoppedClock(t *testing.T) {
	s := openSession(t)
	server, _ := start(t, s, Speed{})
	create := func(name string) {
		if status, body := ask(t, server, "POST "+benchMaps, fmt.Sprintf(`{"metadata":{"name":%q},"data":{"a":%q}}`, name, strings.Repeat("a", 200_000))); status != 201 {
			t.Fatal(body)
		}
	}
	for i := range 5 {
		create(fmt.Sprint("m", i))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	response, err := get(ctx, server, benchMaps+"?watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	events := bufio.NewReader(response.Body)
	await := func(text string) {
		for line := ""; !strings.Contains(line, text); {
			if line, err = events.ReadString('\n'); err != nil {
				t.Fatalf("no event has %s: %v", text, err)
			}
		}
	}
	await("initial-events-end")
	create("last")
	await(`"name":"last"`)
	response.Body.Close()
	for cancelled := false; !cancelled; time.Sleep(time.Millisecond) {
		err := server.driver.ask(ctx, func() {
			cancelled = slices.ContainsFunc(s.Operations(), func(o session.Operation) bool { return o.Cancel > 0 })
		})
		if err != nil {
			t.Fatalf("the watch is not cancelled: %v", err)
		}
	}
}

// Running the cluster again ends when its client has gone, so that other moments need not wait for it.
func TestAbandonedTimeTravel(t *testing.T) {
	server, _ := start(t, openSession(t), Speed{})
	ctx, giveUp := context.WithCancel(t.Context())
	ordinary := again(t)
	endless := func(making context.Context, moment string, operations []session.Operation) (*session.Session, error) {
		if moment != "far" {
			return ordinary(making, moment, operations)
		}
		giveUp()
		<-making.Done()
		return nil, making.Err()
	}
	if err := server.driver.ask(ctx, func() { server.places.again = endless }); err != nil {
		t.Fatal(err)
	}
	if response, err := get(ctx, server, "/at/far"+benchMaps); err == nil {
		response.Body.Close()
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	response, err := get(ctx, server, "/at/0s"+benchMaps)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
}
