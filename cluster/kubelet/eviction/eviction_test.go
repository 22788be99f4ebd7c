package eviction

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

const gib = 1 << 30

// plenty is a node with 8 GiB of memory and 100 GiB of disk that is not short of anything.
func plenty() Observations {
	return Observations{
		MemoryAvailable: {4 * gib, 8 * gib}, NodeFsAvailable: {50 * gib, 100 * gib}, ImageFsAvailable: {50 * gib, 100 * gib},
		NodeFsInodesFree: {900, 1000}, ImageFsInodesFree: {900, 1000}, PIDAvailable: {900, 1000},
	}
}

func with(s Signal, available int64) Observations {
	o := plenty()
	o[s].Available = available
	return o
}

func amount(t *testing.T, text string) Amount {
	a, err := ParseThreshold(text)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestThresholdsOverTime(t *testing.T) {
	c := Config{Hard: DefaultHard(), PressureTransitionPeriod: time.Minute}
	c.Soft[MemoryAvailable], c.SoftGracePeriod[MemoryAvailable] = amount(t, "1Gi"), 30*time.Second
	c.MinimumReclaim[MemoryAvailable] = amount(t, "500Mi")
	m := NewManager(&c)
	at := func(d time.Duration) sim.Monotonic { return sim.Monotonic(time.Hour + d) }
	for _, step := range []struct {
		at         time.Duration
		seen       Observations
		active     string
		conditions int
		next       time.Duration // -1 for never
	}{
		{0, plenty(), "", 0, -1},
		{10 * time.Second, with(MemoryAvailable, gib-1), "", 1, 10 * time.Second},
		{30 * time.Second, with(MemoryAvailable, gib-1), "", 1, 30 * time.Second},
		{40 * time.Second, with(MemoryAvailable, gib-1), "memory.available", 1, 40 * time.Second},
		{50 * time.Second, with(MemoryAvailable, gib+100), "memory.available", 1, 50 * time.Second}, // The minimum reclaim is missing.
		{60 * time.Second, with(MemoryAvailable, 2*gib), "", 1, 110 * time.Second},
		{109 * time.Second, plenty(), "", 1, 110 * time.Second},
		{110 * time.Second, plenty(), "", 0, -1},
		{120 * time.Second, with(ImageFsAvailable, 14*gib), "imagefs.available", 1, 120 * time.Second},
		{130 * time.Second, func() Observations {
			o := with(ImageFsAvailable, 14*gib)
			o[MemoryAvailable].Available = 99 << 20
			return o
		}(), "memory.available imagefs.available", 2, 130 * time.Second}, // The soft threshold of memory has just been met.
	} {
		active := m.Check(at(step.at), &step.seen)
		var names []string
		for _, t := range active {
			names = append(names, t.Signal.String())
		}
		next, has := m.Next()
		if got := strings.Join(names, " "); got != step.active || len(m.Conditions()) != step.conditions {
			t.Errorf("after %v: active %q, conditions %v, want %q and %d", step.at, got, m.Conditions(), step.active, step.conditions)
		}
		if has != (step.next >= 0) || has && next != at(step.next) {
			t.Errorf("after %v: next check %v %v, want %v", step.at, time.Duration(next-at(0)), has, step.next)
		}
	}
}

func pod(name string, priority int32, request string) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PodSpec{Priority: &priority, Containers: []corev1.Container{{Name: "c"}}}}
	if request != "" {
		p.Spec.Containers[0].Resources.Requests = api.Quantities("memory", request)
	}
	return p
}

func using(memory int64, processes int64) *Stats {
	return &Stats{Containers: []ContainerStats{{Name: "c", MemoryBytes: memory, Processes: processes}}}
}

func TestRank(t *testing.T) {
	pods := []Candidate{
		{pod("within", 0, "4Gi"), using(3*gib, 9)},
		{pod("important", 1000, ""), using(3*gib, 1)},
		{pod("little-over", 0, "1Gi"), using(gib+1, 2)},
		{pod("much-over", 0, "1Gi"), using(2*gib, 3)},
		{pod("unknown", 2000, "1Gi"), nil},
	}
	for s, want := range map[Signal]string{
		MemoryAvailable: "unknown much-over little-over important within",
		PIDAvailable:    "within much-over little-over important unknown",
	} {
		ranked := slices.Clone(pods)
		Rank(ranked, s, api.DefaultMinor)
		var names []string
		for _, c := range ranked {
			names = append(names, c.Pod.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%v: %s, want %s", s, got, want)
		}
	}
}

func TestMessages(t *testing.T) {
	c := Config{Hard: DefaultHard()}
	m := NewManager(&c)
	seen := with(MemoryAvailable, 87234<<10)
	active := m.Check(1, &seen)
	message, annotations := Message(active[0], seen[MemoryAvailable], &Candidate{pod("web", 0, "1Gi"), using(3*gib, 1)})
	const want = "The node was low on resource: memory. Threshold quantity: 100Mi, available: 87234Ki. " +
		"Container c was using 3Gi, request is 1Gi, has larger consumption of memory. "
	if message != want || annotations["offending_containers"] != "c" || annotations["starved_resource"] != "memory" {
		t.Errorf("got %q, %v", message, annotations)
	}
}

func TestLimitsOfLocalStorage(t *testing.T) {
	limited := pod("web", 0, "")
	limited.Spec.Containers[0].Resources.Limits = api.Quantities("ephemeral-storage", "1Gi")
	size := api.Quantities("x", "10Mi")["x"]
	limited.Spec.Volumes = []corev1.Volume{{Name: "cache", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: &size}}}}
	for _, c := range []struct {
		name          string
		rootfs, cache int64
		want          string
	}{
		{"within all limits", gib - 10<<20, 10 << 20, ""},
		{"volume", 0, 10<<20 + 1, `Usage of EmptyDir volume "cache" exceeds the limit "10Mi". `},
		{"sum", gib, 1, "Pod ephemeral local storage usage exceeds the total limit of containers 1Gi. "},
	} {
		stats := &Stats{Containers: []ContainerStats{{Name: "c", RootfsBytes: c.rootfs}}, Volumes: []VolumeStats{{Name: "cache", Bytes: c.cache}}}
		if got := OverLimit(limited, stats, api.DefaultMinor); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestRefuse(t *testing.T) {
	memory := []corev1.NodeConditionType{corev1.NodeMemoryPressure}
	tolerant := pod("tolerant", 0, "")
	tolerant.Spec.Tolerations = []corev1.Toleration{{Key: corev1.TaintNodeMemoryPressure, Operator: corev1.TolerationOpExists}}
	for _, c := range []struct {
		pod     *corev1.Pod
		class   corev1.PodQOSClass
		present []corev1.NodeConditionType
		want    string
	}{
		{pod("a", 0, ""), corev1.PodQOSBestEffort, nil, ""},
		{pod("a", 0, ""), corev1.PodQOSBestEffort, memory, "The node had condition: [MemoryPressure]. "},
		{tolerant, corev1.PodQOSBestEffort, memory, ""},
		{pod("a", 0, "1Gi"), corev1.PodQOSBurstable, memory, ""},
		{pod("a", 0, "1Gi"), corev1.PodQOSBurstable, append(memory, corev1.NodeDiskPressure), "The node had condition: [MemoryPressure DiskPressure]. "},
	} {
		if got := Refuse(c.pod, c.class, c.present); got != c.want {
			t.Errorf("%s %s %v: %q, want %q", c.pod.Name, c.class, c.present, got, c.want)
		}
	}
}

func TestASidecarsOwnLimitCountsByVersion(t *testing.T) {
	limited := pod("web", 0, "")
	limited.Spec.Containers[0].Resources.Limits = api.Quantities("ephemeral-storage", "5Gi")
	limited.Spec.InitContainers = []corev1.Container{{Name: "logs", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	limited.Spec.InitContainers[0].Resources.Limits = api.Quantities("ephemeral-storage", "1Gi")
	stats := &Stats{Containers: []ContainerStats{{Name: "logs", RootfsBytes: 2 * gib}}}
	const want = `Container logs exceeded its local ephemeral storage limit "1Gi". `
	if before, after := OverLimit(limited, stats, 36), OverLimit(limited, stats, 37); before != "" || after != want {
		t.Errorf("v1.36: %q, v1.37: %q", before, after)
	}
}
