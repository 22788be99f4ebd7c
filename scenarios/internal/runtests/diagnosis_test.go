package runtests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/diagnosis"
	jt "github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

// tracked returns a cluster with objects, and a tracker that has followed it from the start.
func tracked(t *testing.T, manifests ...string) (*jt.Cluster, *desired.Tracker) {
	t.Helper()
	c := jt.NewCluster(t)
	tracker := desired.NewTracker(c.Simulation, c.Cluster, nil)
	c.Follow(tracker.Commit)
	c.Create(manifests...)
	tracker.Disturbed(c.Simulation.Now())
	return c, tracker
}

func tolerating(t *testing.T, c *jt.Cluster, texts ...string) *judges.Tolerated {
	t.Helper()
	var patterns []judges.Pattern
	for _, text := range texts {
		pattern, err := judges.ParsePattern(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		patterns = append(patterns, pattern)
	}
	return judges.NewTolerated(c.Store(), patterns)
}

func TestDiagnosis(t *testing.T) {
	const (
		deployment = ", not-ready Deployment NotReady"
		usesClaim  = ", volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"
		usesSecret = "envFrom: [{secretRef: {name: login}}]"
	)
	web := jt.Container("web", "")
	for _, c := range []struct {
		name      string
		manifests []string
		// after is five minutes if it is 0.
		after     time.Duration
		early     bool
		tolerated []string
		want      string
	}{
		{name: "ready", manifests: []string{jt.Deployment(web)}},
		{
			name: "crash loop", manifests: []string{jt.Deployment(jt.Container("crashes", ""))},
			want: "not-ready Pod CrashLoopBackOff" + deployment,
		},
		{name: "one crash", manifests: []string{jt.Deployment(jt.Container("crashes-once", ""))}},
		{
			name: "ready between slow crashes", manifests: []string{jt.Deployment(jt.Container("crashes-late", ""))},
			after: 10 * time.Minute,
			want:  "not-ready Pod CrashLoopBackOff",
		},
		{
			name: "out of memory", manifests: []string{jt.Deployment(jt.Container("out-of-memory", ""))},
			want: "not-ready Pod OOMKilled" + deployment,
		},
		{
			name: "too large for any node", manifests: []string{jt.Deployment(jt.Container("web", "resources: {requests: {cpu: 900}}"))},
			want: "not-ready Pod Unschedulable" + deployment,
		},
		{
			name: "unknown scheduler", manifests: []string{jt.Pod(web + ", schedulerName: other")},
			want: "not-ready Pod UnknownScheduler",
		},
		{name: "missing Secret", manifests: []string{jt.Pod(jt.Container("web", usesSecret))}, want: "not-ready Pod MissingSecret"},
		{name: "present Secret", manifests: []string{jt.Manifest("v1", "Secret", "login", ""), jt.Pod(jt.Container("web", usesSecret))}},
		{
			name: "missing ConfigMap", manifests: []string{jt.Pod(web + ", volumes: [{name: files, configMap: {name: files}}]")},
			want: "not-ready Pod MissingConfigMap",
		},
		{
			name: "missing account", manifests: []string{jt.Deployment(web + ", serviceAccountName: other")},
			want: "not-ready ReplicaSet FailedCreate" + deployment,
		},
		{
			name: "paused before its first pods", manifests: []string{jt.Workload("Deployment", "paused: true", web)},
			want: "not-ready Deployment Paused",
		},
		{name: "claim in use", manifests: []string{jt.Claim(""), jt.Pod(web + usesClaim)}},
		{name: "claim that waits for its first pod", manifests: []string{jt.Claim("")}},
		{
			name: "claim of a missing volume", manifests: []string{jt.Claim("volumeName: other")},
			want: "not-ready PersistentVolumeClaim MissingVolume",
		},
		{
			name: "claim of a missing class", manifests: []string{jt.Claim("storageClassName: other"), jt.Pod(web + usesClaim)},
			want: "not-ready Pod UnboundClaim, not-ready PersistentVolumeClaim ProvisioningFailed",
		},
		{name: "claim with attributes", manifests: []string{
			"{apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: a}, driverName: x.test, parameters: {a: b}}",
			jt.Claim("volumeAttributesClassName: a"), jt.Pod(web + usesClaim),
		}},
		{name: "completed Job", manifests: []string{jt.Job("work", "")}},
		{
			name: "failed Job", manifests: []string{jt.Job("crashes", "backoffLimit: 0")},
			want: "not-ready Pod ContainerFailed, not-ready Job BackoffLimitExceeded",
		},
		{name: "suspended Job", manifests: []string{jt.Job("work", "suspend: true")}},
		{name: "Job that waits for Kueue", want: "not-ready Job Suspended", manifests: []string{
			strings.Replace(jt.Job("work", "suspend: true"), "metadata: {", "metadata: {labels: {kueue.x-k8s.io/queue-name: q}, ", 1),
		}},
		{name: "CronJob whose Jobs complete", manifests: []string{jt.CronJob("work", `schedule: "* * * * *"`)}},
		{
			name:      "CronJob whose Jobs are replaced",
			manifests: []string{jt.CronJob("works-an-hour", `schedule: "* * * * *", concurrencyPolicy: Replace`)},
			want:      "not-ready CronJob JobsKeepBeingReplaced",
		},
		{
			name: "still starting", manifests: []string{jt.Deployment(jt.Container("starts-slowly", ""))}, after: 10 * time.Second,
			want: "not-ready Pod NotReady" + deployment,
		},
		{
			name: "still starting when the run ends early", manifests: []string{jt.Deployment(jt.Container("starts-slowly", ""))},
			after: 10 * time.Second, early: true,
			want: "undecided not-ready Pod NotReady, undecided not-ready Deployment NotReady",
		},
		{
			name: "unschedulable when the run ends early", manifests: []string{jt.Deployment(web + ", nodeSelector: {disk: other}")},
			after: 10 * time.Second, early: true,
			want: "not-ready Pod Unschedulable" + deployment,
		},
		{
			name: "accepted, with its pods", manifests: []string{jt.Deployment(jt.Container("crashes", ""))},
			tolerated: []string{"deployment/default/w*"},
		},
		{
			name: "only its pods are accepted", manifests: []string{jt.Deployment(jt.Container("crashes", ""))},
			tolerated: []string{"pod/default/*", "deployment/other/web"},
			want:      "not-ready Deployment NotReady",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, tracker := tracked(t, c.manifests...)
			if c.after == 0 {
				c.after = 5 * time.Minute
			}
			cluster.Wait(c.after)
			findings := diagnosis.Diagnose(tracker, tolerating(t, cluster, c.tolerated...), c.early)
			if got := jt.Findings(findings); got != c.want {
				t.Errorf("got %q, want %q: %v", got, c.want, findings)
			}
		})
	}
}

func TestAWarningIsAFieldIfTheRestOfTheMessageOnlyStatesARule(t *testing.T) {
	c, tracker := tracked(t, jt.Claim("storageClassName: other"), jt.Deployment(jt.Container("web", "")+", serviceAccountName: other"))
	c.Wait(time.Minute)
	findings := diagnosis.Diagnose(tracker, tolerating(t, c), false)
	if len(findings) != 3 {
		t.Fatalf("got %v, want findings about the ReplicaSet, the Deployment and the claim", findings)
	}
	for _, f := range findings {
		isClaim := f.Objects[0].Kind == api.PersistentVolumeClaims.Kind
		if isClaim != strings.HasPrefix(f.Warning, "ProvisioningFailed: ") || !strings.HasSuffix(f.Message, f.Warning) {
			t.Errorf("%v has the warning %q", f, f.Warning)
		}
	}
}

func TestWhatKubernetesRemovedIsReported(t *testing.T) {
	const removed = "backoffLimit: 0, ttlSecondsAfterFinished: 10"
	for _, c := range []struct {
		name, manifest  string
		temporary       bool
		findings, notes string
	}{
		{name: "completed", manifest: jt.Job("work", removed)},
		{name: "failed", manifest: jt.Job("crashes", removed), findings: "failed-and-removed Job BackoffLimitExceeded"},
		{name: "failed, and a step would delete it", manifest: jt.Job("crashes", removed), temporary: true, notes: "failed-and-removed"},
		{
			name: "replaced", manifest: jt.CronJob("works-an-hour", `schedule: "* * * * *", concurrencyPolicy: Replace`),
			notes: "job-replaced",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, tracker := tracked(t)
			var removals diagnosis.Removals
			cluster.Follow(removals.Commit)
			cluster.Create(c.manifest)
			cluster.Wait(3 * time.Minute)
			findings, notes := removals.Report(tracker, tolerating(t, cluster), func(api.Object) bool { return c.temporary })
			if jt.Findings(findings) != c.findings || jt.Notes(notes) != c.notes {
				t.Errorf("got %v and %v, want %q and %q", findings, notes, c.findings, c.notes)
			}
		})
	}
}

func TestAControlPlaneThatHasStoppedIsFound(t *testing.T) {
	for _, c := range []struct {
		name      string
		harm      func(*jt.Cluster)
		tolerated []string
		want      []string
	}{
		{name: "running", harm: func(*jt.Cluster) {}},
		{name: "scheduler", harm: func(c *jt.Cluster) { c.SchedulerProcesses()[0].Pause() }, want: []string{"kube-scheduler"}},
		{
			name: "accepted", harm: func(c *jt.Cluster) { c.SchedulerProcesses()[0].Pause() },
			tolerated: []string{"pod/kube-system/kube-scheduler-*"},
		},
		{name: "the store stops all others", harm: func(c *jt.Cluster) { c.EtcdProcesses()[0].Pause() }, want: []string{"etcd"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, tracker := tracked(t, jt.Pod(jt.Container("web", "")))
			c.harm(cluster)
			cluster.Wait(time.Minute)
			findings := diagnosis.Stopped(tracker, tolerating(t, cluster, c.tolerated...))
			names := func(f reports.Finding, program string) bool {
				return f.Code == reports.CodeComponentStopped && f.Subject == program
			}
			if !slices.EqualFunc(findings, c.want, names) {
				t.Errorf("got %v, want findings about %v", findings, c.want)
			}
		})
	}
}
