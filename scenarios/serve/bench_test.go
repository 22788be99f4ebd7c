package serve

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const benchMaps = "/api/v1/namespaces/default/configmaps"

// watchAll opens watches that go on until the benchmark ends, and counts their events.
func watchAll(b *testing.B, server *Server, client *http.Client, n int, selector string, events *atomic.Int64) {
	var opened sync.WaitGroup
	for i := range n {
		opened.Add(1)
		r, err := http.NewRequestWithContext(b.Context(), http.MethodGet, fmt.Sprintf("%s%s?watch=1&labelSelector=%s%d", server.URL(), benchMaps, url.QueryEscape(selector), i), nil)
		if err != nil {
			b.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+server.Token)
		go func() {
			response, err := client.Do(r)
			opened.Done()
			if err != nil {
				return
			}
			defer response.Body.Close()
			for lines := bufio.NewScanner(response.Body); lines.Scan(); {
				events.Add(1)
			}
		}()
	}
	opened.Wait()
}

// One client changes objects while it has 200 watches open. It is to make 1000 requests a second at least, at the default speed.
func BenchmarkRequests(b *testing.B) {
	for _, c := range []struct {
		name, selector string
		side           int
	}{{"1 at a time", "watcher=", 1}, {"10 at a time", "watcher=", 10}, {"10 at a time, and all watches see each", "watcher!=x", 10}} {
		b.Run(c.name, func(b *testing.B) {
			server, stop := start(b, openSession(b), Speed{Rate: 1})
			client, events := clientFor(server), new(atomic.Int64)
			const watches = 200
			for i := range watches {
				if status, body := ask(b, server, "POST "+benchMaps, fmt.Sprintf(`{"metadata":{"name":"m%d","labels":{"watcher":"%d"}}}`, i, i)); status != 201 {
					b.Fatal(body)
				}
			}
			watchAll(b, server, client, watches, c.selector, events)
			var next atomic.Int64
			var group sync.WaitGroup
			before := virtualNow(b, server)
			b.ResetTimer()
			events.Store(0)
			for range c.side {
				group.Go(func() {
					for i := next.Add(1); i <= int64(b.N); i = next.Add(1) {
						change(b, server, client, i%watches, i)
					}
				})
			}
			group.Wait()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "requests/s")
			b.ReportMetric(float64(events.Load())/b.Elapsed().Seconds(), "events/s")
			b.StopTimer()
			b.ReportMetric(virtualNow(b, server).Sub(before).Seconds()*1000/float64(b.N), "virtual-ms/op")
			stop()
		})
	}
}

func virtualNow(t testing.TB, server *Server) (now time.Time) {
	if err := server.driver.ask(t.Context(), func() { now = server.driver.session.Time() }); err != nil {
		t.Fatal(err)
	}
	return now
}

func change(b *testing.B, server *Server, client *http.Client, which, value int64) {
	r, err := http.NewRequestWithContext(b.Context(), http.MethodPatch, fmt.Sprintf("%s%s/m%d", server.URL(), benchMaps, which),
		strings.NewReader(fmt.Sprintf(`{"data":{"value":"%d"}}`, value)))
	if err != nil {
		b.Error(err)
		return
	}
	r.Header.Set("Authorization", "Bearer "+server.Token)
	r.Header.Set("Content-Type", "application/merge-patch+json")
	response, err := client.Do(r)
	if err != nil {
		b.Error(err)
		return
	}
	defer response.Body.Close()
	if body, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		b.Errorf("%d %s", response.StatusCode, body)
	}
}
