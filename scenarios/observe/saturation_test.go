package observe_test

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/page"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
)

func run(t *testing.T, spec string, o scenarios.Options) *reports.Report {
	t.Helper()
	all, err := scenarios.Decode("test.yaml", fmt.Appendf(nil, "{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: test}, spec: {%s}}", spec))
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.Run(t.Context(), all[0], o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

const (
	web = `{kubectl: create deployment web --image=web --replicas=50}`
	// slowHosts leaves the control plane too little CPU from 20 to 60 s.
	slowHosts = `cluster: {controlPlane: {cpu: 1}},
		steps: [{at: 20s, chaos: {kind: NodeChaos, spec: {action: slow, speedPercent: 2, mode: all, selector: {nodes: [cp-*]}, duration: 40s}}}]`
)

func slowDisk(duration string) string {
	return `steps: [{at: 10s, chaos: {kind: EtcdChaos, spec: {action: slow-fsync, delay: 800ms, mode: all, duration: ` + duration + `}}}]`
}

func TestTheCauseIsNamedWithItsTime(t *testing.T) {
	for _, c := range []struct {
		spec string
		want reports.Saturation
	}{
		{slowHosts, reports.Saturation{Resource: reports.CPU, Component: "kube-apiserver", Limit: 1, From: 20, To: 60}},
		{slowDisk("40s"), reports.Saturation{Resource: reports.Disk, Component: "etcd", From: 10, To: 50}},
		{
			`cluster: {controllerManager: {extraArgs: {kube-api-qps: 1, kube-api-burst: 1}}}, steps: [` + web + `]`,
			reports.Saturation{Resource: reports.RateLimit, Component: "kube-controller-manager", Part: "replicaset-controller", Limit: 1, From: 0, To: 52},
		},
		{
			`cluster: {apiServer: {extraArgs: {max-requests-inflight: 1, max-mutating-requests-inflight: 1}}, controlPlane: {cpu: 16},
			costs: {apiserver.admission: {fixed: 300ms}}}, steps: [` + web + `]`,
			reports.Saturation{Resource: reports.Seats, Component: "kube-apiserver", Part: "system", Limit: 1, From: math.NaN(), To: math.NaN()},
		},
	} {
		t.Run(string(c.want.Resource), func(t *testing.T) {
			r := run(t, c.spec, scenarios.Options{Seed: 1})
			if len(r.Saturation) == 0 {
				t.Fatal("nothing is saturated")
			}
			got, want := r.Saturation[0], c.want
			if want.Resource == reports.Seats && got.Limit == 2 { // A busy level can borrow the server's other seat.
				want.Limit = 2
			}
			if got.Resource != want.Resource || got.Component != want.Component || got.Part != want.Part || got.Limit != want.Limit ||
				math.Abs(got.From-want.From) > 5 || math.Abs(got.To-want.To) > 5 {
				t.Errorf("got %+v, want %+v", got, want)
			}
			if first := r.AllNotes()[0]; first.Code != reports.CodeSaturated || first.Subject != string(want.Resource) {
				t.Errorf("the first note is %+v", first)
			}
		})
	}
}

func TestBurstsAreNotReported(t *testing.T) {
	for _, spec := range []string{`cluster: {controlPlane: {cpu: 1}}, steps: [` + web + `]`, slowDisk("4s")} {
		if r := run(t, spec, scenarios.Options{Seed: 1}); len(r.Saturation) > 0 || !r.Held() {
			t.Errorf("%s: %v %v", spec, r.Saturated(), r.Findings())
		}
	}
}

func TestAShortageOfTheBootIsOnlyADetail(t *testing.T) {
	r := run(t, `cluster: {controlPlane: {cpu: 1}, nodePools: [{name: node, count: 400}]},
		steps: [{kubectl: create deployment web --image=web --replicas=5}]`, scenarios.Options{Seed: 1})
	i := slices.IndexFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == "boot-saturated" && n.Subject == "cpu" })
	if i < 0 || r.AllNotes()[i].Code.Level() != reports.Detail {
		t.Errorf("no detail is about the boot: %v", r.AllNotes())
	}
	if s := wording.RunSheet(r); len(r.Saturation)+len(r.Saturated())+len(s.Harms) > 0 || strings.Contains(s.Heading(), "saturated") {
		t.Errorf("%s: %v", s.Heading(), r.Saturation)
	}
}

func TestAShortageThatSpansTheFirstStepCountsFromThere(t *testing.T) {
	r := run(t, `cluster: {costs: {etcd.fsync: {fixed: 500ms}}}, steps: [`+web+`]`, scenarios.Options{Seed: 1})
	if !slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == "boot-saturated" }) || len(r.Saturation) == 0 {
		t.Fatalf("want a shortage before and after time 0: %v", r.AllNotes())
	}
	for _, s := range r.Saturation {
		if s.From < 0 || s.Seconds > s.To+1e-6 {
			t.Errorf("%+v includes the boot", s)
		}
	}
}

func TestWatchingChangesNothing(t *testing.T) {
	watched := run(t, slowHosts, scenarios.Options{Seed: 1})
	unwatched := run(t, slowHosts, scenarios.Options{Seed: 1, Placed: func(c *cluster.Cluster) { c.Simulation().Probe(time.Hour, func() {}) }})
	if len(watched.Saturation) == 0 || len(unwatched.Saturation) > 0 || watched.Digest != unwatched.Digest || watched.Outcome != unwatched.Outcome {
		t.Errorf("watched: %v, digest %s; not watched: %v, digest %s", watched.Saturated(), watched.Digest, unwatched.Saturated(), unwatched.Digest)
	}
}

func TestEveryOutputHasTheCauseBeforeTheFindings(t *testing.T) {
	r := run(t, slowHosts+`, expect: [{name: e, finally: "list('Node').size() == 4711"}]`, scenarios.Options{Seed: 1})
	runs, summary := []*reports.Report{r}, &reports.Summary{Tallies: []*reports.Tally{{Name: "test"}}}
	summary.Tallies[0].AddRun(r)
	for name, write := range map[string]func(io.Writer) error{
		"terminal": func(w io.Writer) error { return wording.RunSheet(r).WriteTerminal(w, sheet.Screen{Width: 100}) },
		"runs":     func(w io.Writer) error { return wording.SuiteSheet(runs).WriteTerminal(w, sheet.Screen{Width: 100}) },
		"JSON":     func(w io.Writer) error { _, err := w.Write(r.JSON()); return err },
		"Markdown": func(w io.Writer) error { return wording.SuiteSheet(runs).WriteMarkdown(w) },
		"JUnit":    func(w io.Writer) error { return wording.WriteJUnit(w, runs) },
		"HTML": func(w io.Writer) error {
			s := wording.RunSheet(r)
			page.Illustrate(s, runs, nil)
			return s.WriteHTML(w)
		},
		"findings":    summary.WriteJSON,
		"summary XML": func(w io.Writer) error { return wording.WriteSummaryJUnit(w, summary) },
	} {
		var b bytes.Buffer
		if err := write(&b); err != nil {
			t.Fatal(err)
		}
		text := b.String()
		if _, body, ok := strings.Cut(text, "<body>"); ok {
			text = body
		}
		if cause, finding := strings.Index(text, "saturat"), strings.Index(text, "4711"); cause < 0 || finding < cause {
			t.Errorf("%s has the cause at %d and the finding at %d:\n%s", name, cause, finding, text)
		}
	}
	if read, err := reports.Parse(r.JSON()); err != nil || !slices.Equal(read.Saturated(), r.Saturated()) {
		t.Errorf("a stored report has lost its saturation: %v", err)
	}
}

func TestAutoFollowsTheNumberOfNodes(t *testing.T) {
	for pools, want := range map[string]int{
		`nodePools: [{name: a, count: 10}]`:                                                         2,
		`nodePools: [{name: a, count: 10}, {name: b, count: 1}]`:                                    4,
		`autoscaler: cluster-autoscaler, nodePools: [{name: a, count: 1, autoscaling: {max: 501}}]`: 32,
	} {
		r := run(t, `cluster: {controlPlane: {cpu: auto}, `+pools+`}, steps: [{wait: "true"}]`, scenarios.Options{Seed: 1, Duration: time.Second})
		noted := slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == "control-plane-sized" })
		if r.Cluster.ControlPlaneCores != want || !noted {
			t.Errorf("%s: %d cores, want %d; noted: %v", pools, r.Cluster.ControlPlaneCores, want, noted)
		}
	}
}
