//go:build long

package kubectl

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// world is a cluster with a proxy that records requests. Both client and front talk to the proxy.
type world struct {
	t        *testing.T
	mutex    sync.Mutex // for HTTP handlers
	s        *sim.Simulation
	process  *host.Process
	client   *client.Client
	front    *rest.Front
	server   *network.Conn
	requests []string
	drains   bool // the command is drain
}

// boot starts a cluster that runs testdata/cluster.yaml, and then runs more commands.
func boot(t *testing.T, commands ...string) *world {
	w := &world{t: t, s: sim.New(sim.Config{Seed: 1})}
	t.Cleanup(w.s.Close)
	c, err := cluster.New(w.s, cluster.Topology{
		ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1}, NodePools: []cluster.NodePool{{Name: "node", Count: 2}},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.process = c.Operator().Machine().Spawn("proxy", func(p *host.Process) {
		config := c.Kubectl().Config()
		w.server = c.Network().Dial(p, config.Server)
		config.Server = network.Address(p.Machine().Name() + ":8001")
		c.Network().Listen(p, config.Server, w)
		w.client, w.front = client.New(p, config), rest.New(p, c.Network(), config.Server)
		w.front.Metrics = true
	})
	w.pass(20 * time.Second)
	for i, line := range append([]string{"apply -f cluster.yaml"}, commands...) {
		if output, err := w.simulated(line); err != nil {
			t.Fatalf("%s: %s: %v", line, output, err)
		}
		if i == 0 {
			w.pass(time.Minute)
		}
		w.pass(300 * time.Millisecond)
	}
	w.requests = nil
	return w
}

func (w *world) pass(d time.Duration) {
	if err := w.s.Run(w.s.Now().Add(d)); err != nil {
		panic(err)
	}
}

// simulated runs a command as a scenario's step does.
func (w *world) simulated(line string) (output string, err error) {
	c, err := kubectl.Parse(line, kubectl.Files{Read: func(name string) ([]byte, error) { return os.ReadFile(filepath.Join("testdata", name)) }})
	if err != nil {
		return "", err
	}
	done := false
	w.process.Go("kubectl", func(t *sim.Task) {
		output, err = c.Run(t, w.client.WithFieldManager(c.FieldManager()), new(kubectl.Progress))
		done = true
	})
	for limit := w.s.Now().Add(10 * time.Minute); !done; w.pass(time.Millisecond) {
		if w.s.Now() > limit {
			w.t.Fatalf("%s does not end", line)
		}
	}
	return output, err
}

// ServeHTTP answers the real kubectl. Virtual time passes only during requests.
func (w *world) ServeHTTP(to http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	a := &answer{to: to}
	var cancel func()
	w.process.Do(func() { cancel = w.front.Send(r, body, w.client.Config().User, a) })
	for !a.ended && r.Context().Err() == nil {
		w.pass(time.Millisecond)
		if a.begun && !a.ended { // A watch: let kubectl read it, and make other requests.
			to.(http.Flusher).Flush()
			w.mutex.Unlock()
			time.Sleep(10 * time.Millisecond)
			w.mutex.Lock()
			w.pass(100 * time.Millisecond)
		}
	}
	w.process.Do(cancel)
	if r.Method == http.MethodDelete && w.drains || filepath.Base(r.URL.Path) == "eviction" {
		w.pass(time.Minute) // drain polls by the host's clock.
	}
}

type answer struct {
	to           http.ResponseWriter
	begun, ended bool
}

func (a *answer) Begin(status int, h http.Header) {
	maps.Copy(a.to.Header(), h)
	a.to.WriteHeader(status)
	a.begun = true
}
func (a *answer) Write(data []byte) { _, _ = a.to.Write(data) }
func (a *answer) End(error)         { a.ended = true }

// ServeCall implements network.Service.
func (w *world) ServeCall(c *network.ServerCall) {
	w.record(*c.Payload().(*api.Request))
	w.server.Call(c.Method(), c.Payload(), c.SizeBytes(), 0, func(response any, err error) {
		if err != nil {
			c.Fail(err)
		} else {
			c.Reply(response, 1)
		}
	})
}

// ServeStream implements network.Service.
func (w *world) ServeStream(s *network.ServerStream) {
	w.record(*s.Payload().(*api.Request))
	stream := w.server.Stream(s.Method(), s.Payload(), 1, relay{s})
	s.OnClosed(func(error) { stream.Close() })
}

type relay struct{ to *network.ServerStream }

func (r relay) Receive(message any, _ int) { r.to.Send(message, 1) }
func (r relay) Closed(err error)           { r.to.Close(err) }

// record writes a request as one line.
func (w *world) record(r api.Request) {
	r.Limit, r.TimeoutSeconds, r.ResourceVersion, r.Match, r.AllowBookmarks, r.SendInitialEvents = 0, 0, "", "", false, false
	if r.Object == nil && r.Patch == nil {
		r.FieldManager = "" // It has no effect.
	}
	if r.FieldSelector != nil {
		r.FieldSelector = fields.ParseSelectorOrDie(r.FieldSelector.String()) // This sorts its terms.
	}
	line := r.Verb.String() + " " + api.Path(&r)
	switch {
	case r.Object != nil:
		o := api.ShallowCopy(r.Object)
		o.SetNamespace("") // The path has both.
		o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		line += " " + sortedJSON(o)
	case r.Patch != nil:
		line += fmt.Sprintf(" %s %s", r.Patch.Type, sortedJSON(json.RawMessage(r.Patch.Data)))
	case r.Delete != nil:
		line += " " + sortedJSON(r.Delete)
	}
	if r.Verb.Writes() || !slices.Contains(w.requests, line) {
		w.requests = append(w.requests, line)
	}
}

func sortedJSON(value any) string {
	var tree any
	data, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(data, &tree)
	}
	if err == nil {
		data, err = json.Marshal(tree)
	}
	if err != nil {
		panic(err)
	}
	return string(data)
}
