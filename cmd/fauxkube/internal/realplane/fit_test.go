//go:build long && linux

package realplane

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/compare/fit"
)

// The real scheduler binds as many further replicas as fit says, and then gives the same reasons for the next one.
func TestFitCountsWhatTheRealSchedulerBinds(t *testing.T) {
	stops, some := map[string]int{}, 0
	eachCluster(t, []int{8, 17, 29, 58}, func(c *randomCluster) {
		w := c.addLoad()
		arguments := []string{fmt.Sprintf("%s/%s/%s", w.resource(), w.namespace, w.name)}
		isNew := c.oneIn(4)
		if isNew {
			arguments = []string{"-f", c.writeManifest(w)}
		} else {
			c.add(w)
		}
		before := len(boundPods(w, c.settle()))
		room := c.fit("before", arguments...)
		if isNew {
			c.add(w)
		}
		bound, refused := c.fill(w)
		if room.More != len(bound)-before {
			c.t.Errorf("fit says that %d more fit, and the real scheduler has bound %d more\nfit: %s\nreal: %s", room.More, len(bound)-before, room.Stop.Message, refused)
		}
		if w.hasDomains() { // Ties decide which nodes of a domain are full, and so the reasons.
			c.compareWhenFull(w, refused)
		} else {
			c.compareStops(room, refused)
		}
		some += min(1, room.More)
		stops[string(room.Stop.Cause)]++
		for _, r := range room.Stop.Reasons {
			stops[r.Reason]++
		}
	})
	t.Logf("further replicas fit in %d clusters", some)
	for _, reason := range slices.Sorted(maps.Keys(stops)) {
		t.Logf("%3d %s", stops[reason], reason)
	}
	if *clusters >= 50 && some < *clusters/2 {
		t.Error("most clusters should have room")
	}
}

// With two spread constraints, ties decide how many replicas fit. Whatever the real scheduler has done, fit must agree that it is the end.
func TestFitAgreesThatNoMoreFitIfTiesMatter(t *testing.T) {
	all := *clusters
	defer func() { *clusters = all }()
	*clusters = (all + 4) / 5
	eachCluster(t, []int{8, 17, 29}, func(c *randomCluster) {
		w := c.newWorkload(deployment, 1)
		c.request(w)
		c.spread(w, corev1.LabelHostname)
		c.spread(w, corev1.LabelTopologyZone)
		c.add(w)
		_, refused := c.fill(w)
		c.compareWhenFull(w, refused)
	})
}

// addLoad adds workloads, and perhaps a quota and default requests. It returns another workload, whose replicas are to be counted.
//
// Their number does not depend on ties: they have at most one spread constraint or rule about zones among themselves, and no pending pod
// of another workload waits for them.
func (c *randomCluster) addLoad() *workload {
	if c.oneIn(2) {
		daemons := c.newWorkload(daemonSet, 0)
		daemons.spec.Containers[0].Resources.Requests = api.Quantities("cpu", "150m", "memory", "200Mi")
		c.add(daemons)
	}
	w := c.newWorkload(oneOf(c, deployment, deployment, parallelSet, orderedSet), 1+c.IntN(2))
	w.name = fmt.Sprint("counted-", c.seed)
	w.spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution = nil
	for i := range 1 + c.IntN(4) {
		other := c.newWorkload(oneOf(c, deployment, parallelSet), 1+c.IntN(3))
		c.request(other)
		switch key := c.topologyKey(); c.IntN(16) + 16*min(1, i/2) {
		case 0:
			other.avoid(w, corev1.LabelHostname)
		case 1:
			w.avoid(other, key)
		case 2, 3:
			w.follow(other, key)
		case 4:
			other.usePort(8000)
			w.usePort(8000)
		}
		c.add(other)
	}
	c.settle()
	c.request(w)
	switch c.IntN(8) {
	case 0:
		w.avoid(w, c.topologyKey())
	case 1, 2:
		c.spread(w, c.topologyKey())
	case 3:
		w.avoid(w, corev1.LabelHostname)
		c.spread(w, corev1.LabelTopologyZone)
	}
	c.limit(w)
	return w
}

// request draws the requests of a workload, and may add an init container and a sidecar.
func (c *randomCluster) request(w *workload) {
	draw := func() (r corev1.ResourceRequirements) {
		r.Requests = corev1.ResourceList{corev1.ResourceCPU: amount("%dm", oneOf(c, 50, 110, 150, 250, 600)), corev1.ResourceMemory: amount("%dMi", oneOf(c, 64, 200, 300, 512, 1100))}
		switch c.IntN(10) {
		case 0:
			r.Requests, r.Limits = nil, r.Requests
		case 1:
			r.Requests[corev1.ResourceEphemeralStorage] = amount("%dGi", oneOf(c, 2, 7))
		case 2:
			r.Requests = nil
		}
		return r
	}
	main := &w.spec.Containers[0]
	if main.Resources = draw(); c.oneIn(5) && slices.ContainsFunc(c.nodes, func(n *corev1.Node) bool { return !n.Status.Allocatable.Name(gpu, "").IsZero() }) {
		main.Resources.Limits = corev1.ResourceList{gpu: amount("%d", 1+c.IntN(2))}
	}
	for i := range oneOf(c, 0, 0, 1, 2, 3) {
		init := corev1.Container{Name: fmt.Sprint("init-", i), Image: "example.com/helper:1", Resources: draw()}
		if c.oneIn(2) {
			init.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		}
		w.spec.InitContainers = append(w.spec.InitContainers, init)
	}
}

// limit may give the workload's namespace a quota, and default requests.
func (c *randomCluster) limit(w *workload) {
	meta, core := metav1.ObjectMeta{Name: "limits"}, c.client.CoreV1()
	if c.oneIn(4) {
		defaults := corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, DefaultRequest: api.Quantities("cpu", "40m", "memory", "50Mi")}
		_, err := core.LimitRanges(w.namespace).Create(c.t.Context(), &corev1.LimitRange{ObjectMeta: meta, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{defaults}}}, metav1.CreateOptions{})
		check(c.t, err)
	}
	if c.oneIn(4) {
		hard := oneOf(c, corev1.ResourceList{corev1.ResourcePods: amount("%d", 12+c.IntN(10))},
			corev1.ResourceList{corev1.ResourceRequestsCPU: amount("%d", 4+c.IntN(6))}, corev1.ResourceList{corev1.ResourceRequestsMemory: amount("%dGi", 8+c.IntN(10))})
		_, err := core.ResourceQuotas(w.namespace).Create(c.t.Context(), &corev1.ResourceQuota{ObjectMeta: meta, Spec: corev1.ResourceQuotaSpec{Hard: hard}}, metav1.CreateOptions{})
		check(c.t, err)
	}
	c.settle()
}

// hasDomains reports whether a constraint among the replicas can leave nodes with room unused.
func (w *workload) hasDomains() bool {
	return len(w.spec.TopologySpreadConstraints) > 0 || slices.ContainsFunc(w.spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution,
		func(t corev1.PodAffinityTerm) bool { return t.TopologyKey != corev1.LabelHostname })
}

func (c *randomCluster) writeManifest(w *workload) string {
	data, err := json.Marshal(w.object())
	check(c.t, err)
	file := filepath.Join(c.t.ArtifactDir(), "workload.json")
	check(c.t, os.WriteFile(file, data, 0o600))
	return file
}

// fit imports the cluster and runs fauxkube fit.
func (c *randomCluster) fit(name string, arguments ...string) (room fit.Room) {
	c.t.Helper()
	check(c.t, json.Unmarshal(fauxkube(c.t, append([]string{"fit", "--cluster", c.importCluster(c.t, name), "--json", "-"}, arguments...)...), &room))
	return room
}

func boundPods(w *workload, all []corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(w.pods(all), func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "" })
}

// fill scales a workload up until a replica is left over. It returns those that are bound, and the scheduler's message about a replica that
// was created after the last binding. The message is empty if the API server refuses that replica.
func (c *randomCluster) fill(w *workload) (bound []*corev1.Pod, refused string) {
	for bound = boundPods(w, c.settle()); len(bound) == w.replicas; bound = boundPods(w, c.settle()) {
		c.scale(c.t, w, w.replicas+max(8, w.replicas/2))
	}
	// A message is not updated when other pods are bound, so the pending pods are replaced.
	for _, pod := range w.pods(c.settle()) {
		if pod.Spec.NodeName == "" {
			check(c.t, c.client.CoreV1().Pods(pod.Namespace).Delete(c.t.Context(), pod.Name, metav1.DeleteOptions{}))
		}
	}
	pods := c.settle()
	for _, pod := range w.pods(pods) {
		refused = cmp.Or(refusal(pod), refused)
	}
	return boundPods(w, pods), refused
}

// compareStops checks that fit gives the reasons of the real scheduler's message, or a refusal of the API server if there is none.
func (c *randomCluster) compareStops(room fit.Room, refused string) {
	c.t.Helper()
	var reasons []string
	for _, r := range room.Stop.Reasons {
		reasons = append(reasons, fmt.Sprint(r.Nodes, " ", r.Reason))
	}
	slices.Sort(reasons)
	// Before v1.35, the message named the taint.
	actual := regexp.MustCompile(`untolerated taint \{[^}]*\}`).ReplaceAllString(refused, "untolerated taint(s)")
	want := fmt.Sprintf("0/%d nodes are available: %s.", len(room.Nodes), strings.Join(reasons, ", "))
	if refused == "" && room.Stop.Cause != fit.StopAdmission || refused != "" && !strings.HasPrefix(actual, want) {
		c.t.Errorf("fit stops with %+v, and the real scheduler with %q", room.Stop, refused)
	}
}

// compareWhenFull imports the cluster after fill, and checks that fit finds no room for the same reasons.
func (c *randomCluster) compareWhenFull(w *workload, refused string) {
	c.t.Helper()
	room := c.fit("full", fmt.Sprintf("%s/%s/%s", w.resource(), w.namespace, w.name))
	if room.More != 0 {
		c.t.Errorf("the real scheduler binds no more, and fit says that %d more fit", room.More)
	}
	c.compareStops(room, refused)
}
