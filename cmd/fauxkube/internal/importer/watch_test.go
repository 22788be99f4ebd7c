package importer

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// answer is that to one watch: a status, or events. A watch that is cut ends inside an event.
type answer struct {
	status int
	events []string
	cut    bool
}

// script has the successive lists and watches of some resources. The first list has the version 10, the second 20, and so on. Further
// watches stay open, unless the last answer is a status that lasts. The recording is interrupted when all of them are open.
type script struct {
	lists   map[string][][]string
	watches map[string][]answer
	lasts   bool

	mutex sync.Mutex
	// versions has the resource version of each watch.
	versions map[string][]string
	listed   map[string]int
	open     int
	warnings []string
}

func jsonOf(text string) string {
	data, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		panic(err)
	}
	return string(data)
}

func event(kind, object string) string { return jsonOf("{type: " + kind + ", object: " + object + "}") }

func object(name string, revision int, meta, rest string) string {
	return fmt.Sprintf(`{metadata: {namespace: shop, name: %s, uid: %[1]s, resourceVersion: "%d", %s}, %s}`, name, revision, meta, rest)
}

func node(revision int, unschedulable bool) string {
	return fmt.Sprintf(`{metadata: {name: a, resourceVersion: "%d"}, spec: {unschedulable: %t}}`, revision, unschedulable)
}

const podSpec = `{nodeName: a, containers: [{name: c, image: web, args: [canary], env: [{name: KEY, value: canary}]}]}`

func ownedBy(apiVersion, kind, name string) string {
	return fmt.Sprintf("ownerReferences: [{apiVersion: %s, kind: %s, name: %s, controller: true}]", apiVersion, kind, name)
}

func web(revision, replicas int, value string) string {
	return object("web", revision, fmt.Sprint("annotations: {a: canary}, generation: ", revision),
		fmt.Sprintf("spec: {replicas: %d, template: {spec: %s}}", replicas, strings.ReplaceAll(podSpec, canary, value)))
}

func (s *script) answer(w http.ResponseWriter, r *http.Request) bool {
	name, query := path.Base(r.URL.Path), r.URL.Query()
	if r.Method != http.MethodGet {
		panic(r.Method)
	}
	s.mutex.Lock()
	if query.Get("watch") == "" {
		defer s.mutex.Unlock()
		n := s.listed[name]
		if n >= len(s.lists[name]) || strings.Contains(r.URL.Path, "metrics") {
			return false
		}
		s.listed[name]++
		list := `{kind: List, metadata: {resourceVersion: "%d"}, items: [%s]}`
		fmt.Fprint(w, jsonOf(fmt.Sprintf(list, 10*(n+1), strings.Join(s.lists[name][n], ","))))
		return true
	}
	n, answers := len(s.versions[name]), s.watches[name]
	s.versions[name] = append(s.versions[name], query.Get("resourceVersion"))
	if s.lasts && len(answers) > 0 {
		n = min(n, len(answers)-1)
	}
	if n == len(answers) && n > 0 {
		s.open++
	}
	s.mutex.Unlock()
	switch {
	case n >= len(answers):
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	case answers[n].status != 0:
		w.WriteHeader(answers[n].status)
		fmt.Fprintf(w, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": %d, "message": "no"}`, answers[n].status)
	default:
		if fmt.Fprint(w, strings.Join(answers[n].events, "\n")); answers[n].cut {
			fmt.Fprint(w, `{"type": "MODIFIED", "object": {"canary`)
		}
	}
	return true
}

// record returns the dump with its history.
func (s *script) record(t *testing.T, refuse func(*http.Request) int, length time.Duration) (*dump.Dump, error) {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	s.versions, s.listed = map[string][]string{}, map[string]int{}
	c, err := Connect((&server{refuse: refuse, intercept: s.answer}).kubeconfig(t), "test")
	check(t, err)
	if c.retryPause = 10 * time.Millisecond; s.lasts {
		c.retryPause = 100 * time.Microsecond
	}
	d, err := c.Fetch(ctx, func(int, int) {})
	check(t, err)
	calm := 0
	return d, c.Watch(ctx, d, WatchOptions{
		Length: length, Began: func() {}, Warn: func(text string) { s.warnings = append(s.warnings, text) },
		Progress: func(_ int, broken error) {
			s.mutex.Lock()
			defer s.mutex.Unlock()
			if len(s.watches) > 0 && broken == nil && (s.open == len(s.watches) || len(s.warnings) > 0) {
				if calm++; calm > 1 {
					interrupt()
				}
			}
		},
	})
}

func wantHistory(t *testing.T, h *history.History, want ...string) {
	t.Helper()
	var got []string
	for _, c := range h.Changes {
		got = append(got, fmt.Sprint(c.Verb, " ", c.Object.GetName(), c.Fields))
	}
	for _, o := range h.Omissions {
		got = append(got, fmt.Sprint(o.Count, " ", o.What))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if field, err := h.Check(); err != nil {
		t.Error(field, err)
	}
}

func TestWatchesAreRecordedInTheOrderOfRevisionsAndHashed(t *testing.T) {
	t.Parallel()
	const evicted = "status: {conditions: [{type: DisruptionTarget, status: 'True', reason: EvictionByEvictionAPI}]}"
	ofWeb, spec := ownedBy("apps/v1", "ReplicaSet", "web"), "spec: "+podSpec
	s := &script{
		lists: map[string][][]string{
			"nodes": {{node(1, false)}}, "pods": {{object("web-1", 2, ofWeb, spec)}}, "deployments": {{web(3, 1, canary)}}, "jobs": {{}},
		},
		watches: map[string][]answer{
			"pods": {{events: []string{
				event("MODIFIED", object("web-1", 12, ofWeb, spec+", "+evicted)),
				event("ADDED", object("run-1", 14, ownedBy("batch/v1", "Job", "run"), spec)),
				event("ADDED", object("bare", 17, "annotations: {a: canary}", spec)),
				event("ADDED", object("odd", 18, "", "spec: {priority: canary}")),
			}}},
			// These two deliver only at their second request.
			"nodes": {{events: []string{event("BOOKMARK", node(9, false))}}, {events: []string{event("MODIFIED", node(11, true))}}},
			"jobs": {
				{events: []string{event("BOOKMARK", object("''", 11, "", ""))}},
				{events: []string{event("ADDED", object("run", 13, ownedBy("batch/v1", "CronJob", "nightly"), ""))}},
			},
			"deployments": {{events: []string{event("MODIFIED", web(15, 2, canary)), event("MODIFIED", web(16, 2, "canary2"))}}},
		},
	}
	d, err := s.record(t, refusing(0), time.Hour)
	check(t, err)
	wantHistory(t, d.History, "update a[spec.unschedulable]", "drain a[]", "update web[spec.replicas]", "update web[spec.template]",
		"create bare[]", "1 "+omittedUnread)
	if owner := d.History.Pods[1].Owner; owner.Name != "nightly" {
		t.Errorf("the pod of the Job belongs to %v", owner)
	}
	if got := fmt.Sprint(s.versions["jobs"], s.versions["pods"]); got != "[10 11 13] [10 18]" {
		t.Errorf("watched from the versions %s", got)
	}

	var text bytes.Buffer
	check(t, Scrub(t.Context(), d, false))
	check(t, d.Write(&text))
	if strings.Contains(fmt.Sprint(&text, s.warnings), canary) {
		t.Errorf("a value is readable in %s %q", &text, s.warnings)
	}
	file := filepath.Join(t.TempDir(), "day.json")
	check(t, os.WriteFile(file, text.Bytes(), 0o600))
	again, err := dump.Read(nil, file)
	if check(t, err); !again.Time.Equal(d.Time) {
		t.Errorf("time 0 was %v, and is %v in the file", d.Time, again.Time)
	}
	again.History.End = 90_400
	facts := fmt.Sprint(Sheet(again, nil, "day.json", true).Next)
	for _, want := range []string{
		"history 1m30s from the watch, with 5 changes, 2 new pods and 1 roll-out", "not replayed " + omittedUnread + " (1)",
		"next fauxkube run --cluster day.json",
	} {
		if !strings.Contains(facts, want) {
			t.Errorf("%s lacks %q", facts, want)
		}
	}
}

func TestBrokenWatchesGoOn(t *testing.T) {
	scaled := answer{events: []string{event("MODIFIED", web(11, 2, canary))}}
	expired := answer{events: []string{event("ERROR", "{code: 410, reason: Expired}")}}
	missed, relisted := []string{"update web[spec.replicas]", "1 " + omittedTimes}, []string{
		"update web[spec.replicas]", "create new[]", "delete old[]", "1 " + omittedTimes, "1 " + omittedVersions,
	}
	for _, c := range []struct {
		name     string
		answers  []answer
		versions string
		want     []string
	}{
		{name: "cut", answers: []answer{{events: scaled.events, cut: true}}, versions: "[10 11]", want: missed[:1]},
		{name: "server errors", answers: []answer{{status: 503}, {status: 429}, scaled}, versions: "[10 10 10 11]", want: missed},
		{name: "closed at once", answers: []answer{{}, scaled}, versions: "[10 10 11]", want: missed},
		{name: "not JSON", answers: []answer{{events: []string{canary}}, scaled}, versions: "[10 10 11]", want: missed},
		{name: "credentials expire", answers: []answer{{cut: true}, {status: 401}, scaled}, versions: "[10 10 10 11]", want: missed},
		{name: "410 as an event", answers: []answer{expired}, versions: "[10 20]", want: relisted},
		{name: "410 as a status", answers: []answer{{status: 410}}, versions: "[10 20]", want: relisted},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			same := object("same", 1, "", "")
			s := &script{watches: map[string][]answer{"deployments": c.answers}, lists: map[string][][]string{"deployments": {
				{web(3, 1, canary), object("old", 2, "", ""), same}, {object("new", 12, "", ""), same, web(11, 2, canary)},
			}}}
			d, err := s.record(t, refusing(0), time.Hour)
			check(t, err)
			wantHistory(t, d.History, c.want...)
			if got := fmt.Sprint(s.versions["deployments"]); got != c.versions || len(s.warnings) > 0 {
				t.Errorf("watched from the versions %s, want %s; warnings: %q", got, c.versions, s.warnings)
			}
		})
	}
}

func TestWatchesThatAreRefused(t *testing.T) {
	const unwatched, cutOff = "changes of jobs that could not be watched", "changes of jobs after their watch was lost"
	forbidden, lost := []answer{{status: 403}}, []answer{{cut: true}, {status: 401}}
	for _, c := range []struct {
		name    string
		refuse  func(*http.Request) int
		watches map[string][]answer
		// said is a part of the error or of the only warning.
		said, omitted string
	}{
		{name: "pods", watches: map[string][]answer{"pods": forbidden}, said: `pods in the cluster of the context "test" cannot be`},
		{name: "nodes", watches: map[string][]answer{"nodes": forbidden}, said: "add the verb watch"},
		{name: "the list of pods", refuse: refusing(403, "/pods"), said: "the list of pods was refused"},
		{name: "jobs", watches: map[string][]answer{"jobs": forbidden}, said: ": jobs", omitted: unwatched},
		{name: "the list of jobs", refuse: refusing(403, "/jobs"), said: ": jobs", omitted: unwatched},
		{name: "jobs later", watches: map[string][]answer{"jobs": lost}, said: "of jobs", omitted: cutOff},
		{name: "pods later", watches: map[string][]answer{"pods": lost}, said: "the watch of pods is lost: no", omitted: omittedRest},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, length := &script{watches: c.watches, lasts: true}, time.Millisecond
			if c.refuse == nil {
				c.refuse, length = refusing(0), time.Hour
			}
			d, err := s.record(t, c.refuse, length)
			if said := fmt.Sprint(err, s.warnings); !strings.Contains(said, c.said) || (err == nil) != (len(s.warnings) == 1) {
				t.Fatalf("got %s", said)
			}
			if c.omitted != "" {
				check(t, err)
				wantHistory(t, d.History, "1 "+c.omitted)
			} else if err == nil {
				t.Error("got no error")
			}
		})
	}
}

func TestEachNamespaceIsWatchedIfOnlyThoseCanBeListed(t *testing.T) {
	t.Parallel()
	s := &script{}
	d, err := s.record(t, refusing(403, "/api/v1/pods"), 50*time.Millisecond)
	check(t, err)
	if wantHistory(t, d.History); len(s.versions["pods"]) != 2 || d.History.End != 50 {
		t.Errorf("got %d watches of pods, and the end %d", len(s.versions["pods"]), d.History.End)
	}
}

func TestANewListGetsTheTimesOfItsObjects(t *testing.T) {
	at := func(second int) metav1.Time { return metav1.Unix(int64(1000+second), 0) }
	meta := func(name string, revision, created int, owner ...metav1.OwnerReference) metav1.ObjectMeta {
		return metav1.ObjectMeta{Name: name, ResourceVersion: fmt.Sprint(revision), CreationTimestamp: at(created), OwnerReferences: owner}
	}
	owner := func(kind, name string) metav1.OwnerReference {
		return metav1.OwnerReference{APIVersion: "batch/v1", Kind: kind, Name: name, Controller: new(true)}
	}
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{StartedAt: at(15)}}
	pod := &corev1.Pod{
		ObjectMeta: meta("run-1", 5, 10, owner("Job", "run")), Spec: corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{}}},
		Status: corev1.PodStatus{Phase: corev1.PodSucceeded, Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: at(12)},
			{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: at(40)},
		}, ContainerStatuses: []corev1.ContainerStatus{{State: ended}}},
	}
	before := &appsv1.Deployment{ObjectMeta: meta("web", 1, -50), Spec: appsv1.DeploymentSpec{Replicas: new(int32(1))}}
	scaled := before.DeepCopy()
	scaled.ResourceVersion, scaled.Spec.Replicas = "7", new(int32(2))
	scaled.ManagedFields = []metav1.ManagedFieldsEntry{{Time: new(at(20))}, {Subresource: "status", Time: new(at(45))}}
	oldNode, newNode := &corev1.Node{ObjectMeta: meta("a", 2, -50)}, &corev1.Node{ObjectMeta: meta("a", 8, 30)}
	newNode.UID = "new"
	newNode.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastTransitionTime: at(35)}}

	r := &recording{zero: at(0).Time, recorder: history.NewRecorder(history.Watch, []api.Object{before, oldNode})}
	for _, pair := range [][2]api.Object{
		{nil, pod}, {nil, &batchv1.Job{ObjectMeta: meta("run", 6, 10, owner("CronJob", "nightly"))}}, {before, scaled}, {oldNode, newNode},
	} {
		stages := stagesBetween(pair[0], pair[1])
		v := newSighting(pair[1], false)
		v.stages, v.arrived = stages, at(60).Time
		r.buffer = append(r.buffer, v)
	}
	if r.release(at(59).Time); len(r.buffer) != 4 {
		t.Errorf("%d versions have waited", len(r.buffer))
	}
	r.release(at(60).Time)
	h := r.recorder.Finish(0)
	wantHistory(t, h, "update web[spec.replicas]", "delete a[]", "create a[]")
	got := fmt.Sprint(h.Changes[0].At, h.Changes[1].At, h.Changes[2].At, h.Pods[0].At, " ", h.Pods[0].Owner.Name)
	if want := "20000 30000 35000 [10000 12000 15000 -2 -2 40000 -2] nightly"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestRevisionsOfDifferentEtcdsAreNotCompared(t *testing.T) {
	for _, c := range []struct {
		name          string
		ofPods, other uint64
		want          string
	}{
		{name: "pods have lower revisions", ofPods: 10, other: 900, want: "901@1 11@2 12@3 903@4 "},
		{name: "pods have higher revisions", ofPods: 900, other: 10, want: "11@1 901@2 902@3 13@4 "},
		{name: "one etcd", ofPods: 12, other: 9, want: "10@1 12@2 13@2 14@3 "},
	} {
		seen := func(o api.Object, previous, revision uint64, second int64) sighting {
			return sighting{object: o, previous: previous, revision: revision, at: time.Unix(second, 0), arrived: time.Unix(second, 0)}
		}
		due, rest := inOrder([]sighting{
			seen(&corev1.Service{}, c.other, c.other+1, 1), seen(&corev1.Pod{}, c.ofPods, c.ofPods+1, 2),
			seen(&corev1.Pod{}, c.ofPods+1, c.ofPods+2, 3), seen(&corev1.Service{}, c.other+1, c.other+3, 4),
			seen(&corev1.Pod{}, c.ofPods+2, c.ofPods+5, 9),
		}, time.Unix(5, 0))
		got := ""
		for _, v := range due {
			got += fmt.Sprintf("%d@%d ", v.revision, v.at.Unix())
		}
		if got != c.want || len(rest) != 1 {
			t.Errorf("%s: got %s, and %d versions wait", c.name, got, len(rest))
		}
	}
}
