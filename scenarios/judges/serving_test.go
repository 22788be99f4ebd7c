package judges

import (
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
	"github.com/fauxkube/fauxkube/sim"
)

// Strategies, and parts of a pod's spec, in YAML.
const (
	recreate     = "strategy: {type: Recreate}"
	hostPort     = "initContainers: [{name: proxy, image: app, restartPolicy: Always, ports: [{containerPort: 81, hostPort: 81}]}]"
	antiAffinity = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"
)

func unavailable(n int) string {
	return fmt.Sprintf("strategy: {rollingUpdate: {maxUnavailable: %d, maxSurge: 0}}", n)
}

// manifest returns the workload web, whose pods become ready about 10s after their containers start.
func manifest(kind string, replicas int, strategy, pod string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: web, namespace: default}, spec: {
  replicas: %d, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: app,
  ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 10, periodSeconds: 1}}], %s}}, %s}}`,
		kind, replicas, pod, strategy)
}

func deployment(replicas int, strategy string) string {
	return manifest("Deployment", replicas, strategy, "")
}

func statefulSet(replicas int) string {
	return manifest("StatefulSet", replicas, "podManagementPolicy: Parallel", "")
}

func budget(app string, maxUnavailable int) string {
	return fmt.Sprintf(`{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: default},
  spec: {maxUnavailable: %d, selector: {matchLabels: {app: %s}}}}`, maxUnavailable, app)
}

func autoscaler(minReplicas int) string {
	return fmt.Sprintf(`{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: default},
  spec: {minReplicas: %d, maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}`, minReplicas)
}

// action does something to a cluster.
type action func(*sim.Task, *cluster.Cluster) error

func create(manifest string) action {
	return func(task *sim.Task, c *cluster.Cluster) error {
		o, resource, err := api.Decode(toJSON(manifest))
		if err != nil {
			return err
		}
		_, err = client.Create(task, c.Kubectl(), resource, o)
		return err
	}
}

func wait(d time.Duration) action {
	return func(task *sim.Task, _ *cluster.Cluster) error {
		task.Sleep(d)
		return nil
	}
}

func update(change func(replicas *int32, pod *corev1.PodSpec)) action {
	return func(task *sim.Task, c *cluster.Cluster) error {
		all := slices.Concat(c.Store().List(api.Deployments, "default", nil), c.Store().List(api.StatefulSets, "default", nil))
		o := all[0].DeepCopyObject().(api.Object)
		switch o := o.(type) {
		case *appsv1.Deployment:
			change(o.Spec.Replicas, &o.Spec.Template.Spec)
		case *appsv1.StatefulSet:
			change(o.Spec.Replicas, &o.Spec.Template.Spec)
		}
		_, err := client.Update(task, c.Kubectl(), api.ResourceOf(o), o)
		return err
	}
}

func startRollOut(image string) action {
	return update(func(_ *int32, pod *corev1.PodSpec) { pod.Containers[0].Image = image })
}

func scale(to int32) action {
	return update(func(replicas *int32, _ *corev1.PodSpec) { *replicas = to })
}

func readyPod(c *cluster.Cluster) string {
	for _, pod := range api.Items[*corev1.Pod](c.Store().List(api.Pods, "default", nil)) {
		if pod.DeletionTimestamp == nil && api.IsPodReady(pod) {
			return pod.Name
		}
	}
	return ""
}

// kill deletes a ready pod, as a fault does.
func kill(task *sim.Task, c *cluster.Cluster) error {
	return client.Delete(task, c.Kubectl(), api.Pods, "default", readyPod(c), nil)
}

// evict evicts a ready pod, as a drain does. A budget may refuse that.
func evict(task *sim.Task, c *cluster.Cluster) error {
	err := client.Evict(task, c.Kubectl(), "default", readyPod(c), nil)
	if apierrors.IsTooManyRequests(err) {
		return nil
	}
	return err
}

// trial creates objects on a cluster, waits until they are ready, and then acts.
type trial struct {
	nodes   int
	objects []string
	actions []action
}

// begin is the simulated time at which the actions of a trial begin.
const begin = 2 * time.Minute

// run returns the judge a minute after the last action, and the workloads for which it has called OnOutage.
func (x trial) run(t *testing.T, patterns ...string) (j *ServingJudge, outages []reports.Ref) {
	s := sim.New(sim.Config{NoWatchdog: true})
	t.Cleanup(s.Close)
	c, err := cluster.New(s, cluster.Topology{
		ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1},
		NodePools:    []cluster.NodePool{{Name: "n", Count: x.nodes}},
	})
	if err != nil {
		t.Fatal(err)
	}
	scenario := &format.Scenario{Spec: format.Spec{KeepServing: patterns}}
	j = &ServingJudge{Run: Run{Progress: CutOff(), Simulation: s, Cluster: c, Scenario: scenario}}
	j.OnOutage = func(w reports.Ref) { outages = append(outages, w) }
	j.Subscribe()
	boot := c.Boot()
	c.Operator().Go("trial", func(task *sim.Task) {
		err := boot.Await(task)
		if err == nil {
			err = x.act(task, c)
		}
		s.Stop(err)
	})
	err = s.Run(s.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return j, outages
}

func (x trial) act(task *sim.Task, c *cluster.Cluster) error {
	for _, manifest := range x.objects {
		err := create(manifest)(task, c)
		if err != nil {
			return err
		}
	}
	task.Sleep(begin - c.Simulation().Now().Duration())
	for _, a := range x.actions {
		err := a(task, c)
		if err != nil {
			return err
		}
		task.Sleep(100 * time.Millisecond) // The store and the controllers see each action before the next.
	}
	task.Sleep(time.Minute)
	return nil
}

func TestOnlyAvoidableOutagesAreFindings(t *testing.T) {
	const lost, excused, unjudged = "all-replicas-lost", "outage-excused", "serving-unjudged"
	roll := startRollOut("next")
	// Replicas are on different nodes if there are enough.
	for _, c := range []struct {
		name          string
		nodes         int
		objects       []string
		actions       []action
		finding, note string
		reason        reports.Reason
	}{
		{name: "left alone", nodes: 2, objects: []string{deployment(2, recreate)}},
		{name: "scaled to zero", nodes: 2, objects: []string{deployment(2, recreate)}, actions: []action{scale(0)}},
		{name: "scaled down", nodes: 3, objects: []string{statefulSet(5), budget("web", 1)}, actions: []action{scale(2)}},
		{name: "scaled down, and then a safe roll-out", nodes: 2, objects: []string{deployment(3, unavailable(1))},
			actions: []action{scale(2), wait(10 * time.Second), roll}},
		{name: "scaled down, and then Recreate", nodes: 2, objects: []string{deployment(3, recreate)},
			actions: []action{scale(2), wait(10 * time.Second), roll}, finding: lost, reason: reasonRollOut},
		{name: "scaled to zero and back", nodes: 2, objects: []string{deployment(2, recreate)},
			actions: []action{scale(0), wait(10 * time.Second), scale(2)}},
		{name: "scaled to zero and back, and then Recreate", nodes: 2, objects: []string{deployment(2, recreate)},
			actions: []action{scale(0), wait(10 * time.Second), scale(2), wait(time.Minute), roll}, finding: lost, reason: reasonRollOut},
		{name: "scaled down to the replicas that fit", nodes: 2, objects: []string{manifest("Deployment", 3, recreate, hostPort)},
			actions: []action{scale(2), wait(10 * time.Second), roll}, finding: lost, reason: reasonRollOut},
		{name: "one replica", nodes: 2, objects: []string{deployment(1, recreate)}, actions: []action{roll}, note: unjudged},
		{name: "never all ready", nodes: 2, objects: []string{manifest("Deployment", 3, recreate, hostPort)},
			actions: []action{roll}, note: unjudged},
		{name: "an autoscaler allows one replica", nodes: 2, objects: []string{deployment(2, recreate), autoscaler(1)},
			actions: []action{roll}, note: unjudged},
		{name: "an autoscaler keeps two replicas", nodes: 2, objects: []string{deployment(3, recreate), autoscaler(2)},
			actions: []action{scale(2), roll}, finding: lost, reason: reasonRollOut},

		{name: "Recreate", nodes: 2, objects: []string{deployment(2, recreate)},
			actions: []action{roll}, finding: lost, reason: reasonRollOut},
		{name: "Recreate on one node", nodes: 1, objects: []string{deployment(2, recreate)},
			actions: []action{roll}, finding: lost, reason: reasonRollOut},
		{name: "a roll-out takes 1 of 2", nodes: 2, objects: []string{deployment(2, unavailable(1))}, actions: []action{roll}},
		{name: "a roll-out takes 2 of 3", nodes: 2, objects: []string{deployment(3, unavailable(2))}, actions: []action{roll}},
		{name: "a roll-out takes 2 of 2", nodes: 2, objects: []string{deployment(2, unavailable(2))},
			actions: []action{roll}, finding: lost, reason: reasonRollOut},

		{name: "faults take both", nodes: 2, objects: []string{deployment(2, recreate)}, actions: []action{kill, kill}, note: excused},
		{name: "faults take both after a roll-out has ended", nodes: 2, objects: []string{deployment(2, unavailable(1))},
			actions: []action{roll, wait(time.Minute), kill, kill}, note: excused},
		{name: "a surge would have survived a fault", nodes: 2, objects: []string{deployment(2, unavailable(1))},
			actions: []action{roll, wait(time.Second), kill}, finding: lost, reason: reasonRollOut},
		{name: "a surge would not have survived the loss of the shared node", nodes: 1, objects: []string{deployment(2, unavailable(1))},
			actions: []action{roll, wait(time.Second), kill}, note: excused},
		{name: "a host port leaves no node for a surge", nodes: 2, objects: []string{manifest("Deployment", 2, unavailable(1), hostPort)},
			actions: []action{roll, wait(time.Second), kill}, note: excused},
		{name: "a host port leaves a node for a surge", nodes: 3, objects: []string{manifest("Deployment", 2, unavailable(1), hostPort)},
			actions: []action{roll, wait(time.Second), kill}, finding: lost, reason: reasonRollOut},
		{name: "anti-affinity leaves no node for a surge", nodes: 2,
			objects: []string{manifest("Deployment", 2, unavailable(1), antiAffinity)},
			actions: []action{roll, wait(time.Second), kill}, note: excused},
		{name: "a StatefulSet cannot surge", nodes: 3, objects: []string{statefulSet(2)},
			actions: []action{roll, wait(time.Second), kill}, note: excused},

		{name: "two drains", nodes: 2, objects: []string{deployment(2, "")},
			actions: []action{evict, evict}, finding: lost, reason: reasonDrain},
		{name: "one drain of both", nodes: 1, objects: []string{deployment(2, "")}, actions: []action{evict, evict}, note: excused},
		{name: "a drain waits for the replacement", nodes: 2, objects: []string{deployment(2, "")},
			actions: []action{evict, wait(30 * time.Second), evict}},
		{name: "a budget allows one eviction", nodes: 2, objects: []string{deployment(2, ""), budget("web", 1)},
			actions: []action{evict, evict}},
		{name: "a budget allows two evictions", nodes: 2, objects: []string{deployment(2, ""), budget("web", 2)},
			actions: []action{evict, evict}, finding: lost, reason: reasonDrain},
		{name: "a budget covers other pods", nodes: 2, objects: []string{deployment(2, ""), budget("other", 1)},
			actions: []action{evict, evict}, finding: lost, reason: reasonDrain},
		{name: "a drain during a roll-out", nodes: 2, objects: []string{statefulSet(2)},
			actions: []action{roll, evict}, finding: lost, reason: reasonDrain},
		{name: "a drain right after a fault", nodes: 2, objects: []string{deployment(2, "")},
			actions: []action{kill, evict}, note: excused},
		{name: "a drain while a replacement starts", nodes: 2, objects: []string{deployment(2, "")},
			actions: []action{kill, wait(7 * time.Second), evict}, finding: lost, reason: reasonDrain},

		{name: "2 of 3 members remain", nodes: 3, objects: []string{statefulSet(3), budget("web", 1)}, actions: []action{kill}},
		{name: "faults take a needed majority", nodes: 3, objects: []string{statefulSet(3), budget("web", 1)},
			actions: []action{kill, kill}, note: excused},
		{name: "the budget keeps no majority", nodes: 3, objects: []string{statefulSet(3), budget("web", 2)},
			actions: []action{kill, kill}},
		{name: "a Deployment needs no majority", nodes: 3, objects: []string{deployment(3, ""), budget("web", 1)},
			actions: []action{kill, kill}},
		{name: "two drains and a fault take a needed majority", nodes: 5, objects: []string{statefulSet(5), budget("web", 2)},
			actions: []action{evict, evict, kill}, finding: "majority-lost", reason: reasonDrain},
		{name: "the same after a scale down and up", nodes: 5, objects: []string{statefulSet(5), budget("web", 2)},
			actions: []action{scale(2), wait(time.Minute), scale(5), wait(time.Minute), evict, evict, kill},
			finding: "majority-lost", reason: reasonDrain},
	} {
		t.Run(c.name, func(t *testing.T) {
			j, outages := trial{nodes: c.nodes, objects: c.objects, actions: c.actions}.run(t, AllWorkloads)
			judgetest.Want(t, j, c.finding, c.note)
			findings, _ := j.Report()
			if len(findings) > 0 && findings[0].Reason != c.reason {
				t.Errorf("the reason is %s, want %s", findings[0].Reason, c.reason)
			}
			if len(outages) != len(findings) {
				t.Errorf("OnOutage was called for %v, but the findings are %v", outages, findings)
			}
		})
	}
}

func TestAFindingIsAboutTheFirstOutage(t *testing.T) {
	twice := []action{startRollOut("second"), wait(time.Minute), startRollOut("third")}
	j, outages := trial{nodes: 2, objects: []string{deployment(2, recreate)}, actions: twice}.run(t, AllWorkloads)
	findings, _ := j.Report()
	web := []reports.Ref{{Group: "apps", Kind: "Deployment", Namespace: "default", Name: "web"}}
	if len(findings) != 1 || !slices.Equal(outages, web) {
		t.Fatalf("got the findings %v and the outages %v, want one of each", findings, outages)
	}
	f := findings[0]
	if !slices.Equal(f.Objects, web) || f.Subject != "deployment/default/web" || f.Revision == 0 {
		t.Errorf("got the objects %v, the subject %q and the revision %d", f.Objects, f.Subject, f.Revision)
	}
	if after := *f.At - begin.Seconds(); after < 0 || after > 1 {
		t.Errorf("the outage begins %vs after the first roll-out, want at most 1s", after)
	}
}

func TestPatternsChooseTheWorkloads(t *testing.T) {
	x := trial{nodes: 1, objects: []string{deployment(2, recreate)}, actions: []action{startRollOut("next")}}
	for _, c := range []struct {
		patterns      []string
		finding, note string
	}{
		{patterns: nil},
		{patterns: []string{"deployment/default/web"}, finding: "all-replicas-lost"},
		{patterns: []string{"deployment/other/web"}, note: "serving-unjudged"},
		{patterns: []string{"statefulset/*/*", "*/*/w*"}, finding: "all-replicas-lost", note: "serving-unjudged"},
	} {
		t.Run(fmt.Sprint(c.patterns), func(t *testing.T) {
			j, _ := x.run(t, c.patterns...)
			judgetest.Want(t, j, c.finding, c.note)
		})
	}
}
