package runtests_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/inputs/settings"
)

// settingsOfWaits finds the settings that the cluster's source gives to waits. Those of a controller.Pool or of an add-on's rate are
// not written out: they come from the same declaration as the argument.
func settingsOfWaits(t *testing.T) (all []string) {
	t.Helper()
	patterns := map[string]*regexp.Regexp{
		"":                   regexp.MustCompile(`(?:sim\.(?:Timer|Poll|Rate)Wait\(.*, |rate, setting :?= .*, )"([^"]+)"`),
		"controllerManager.": regexp.MustCompile(`(?:SettingName\(|\.Setting = |\tSetting: )"([^"]+)"`),
		"scheduler.":         regexp.MustCompile(`config\.setting\("([^"]+)"`),
	}
	err := filepath.WalkDir("../../../cluster", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for prefix, pattern := range patterns {
			for _, match := range pattern.FindAllStringSubmatch(string(source), -1) {
				all = append(all, prefix+match[1])
			}
		}
		return err
	})
	if err != nil || len(all) < 50 {
		t.Fatalf("found %d settings: %v", len(all), err)
	}
	return all
}

func TestSettingsThatWaitsNameCanBeSet(t *testing.T) {
	components, known, arguments := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, c := range settings.Components() {
		components[c.Name] = true
		componentsettings.Flags(c.Defaults).VisitAll(func(f *pflag.Flag) {
			known[c.Name+"."+f.Name], arguments[f.Name] = true, true
		})
	}
	for _, name := range settingsOfWaits(t) {
		component, _, _ := strings.Cut(name, ".")
		if !known[name] && components[component] {
			t.Errorf("a wait names %s, which cannot be set", name)
		}
		if !components[component] && (arguments[name] || strings.Contains(name, "-")) { // Otherwise it is a field of an object.
			t.Errorf("a wait names %s without its component", name)
		}
	}
}

// limitEffects are tried on limitStory. Where there are several settings, the run is compared with one that lacks the last.
var limitEffects = []string{
	"controllerManager.cloud-provider=external controllerManager.concurrent-node-syncs=2",
	"controllerManager.concurrent-cron-job-syncs=1",
	"controllerManager.concurrent-daemonset-syncs=1",
	"controllerManager.concurrent-ephemeralvolume-syncs=1",
	"controllerManager.concurrent-job-syncs=1",
	"controllerManager.concurrent-resourceclaim-syncs=1",
	"controllerManager.concurrent-serviceaccount-token-syncs=1",
	"controllerManager.concurrent-ttl-after-finished-syncs=1",
	"controllerManager.concurrent-validating-admission-policy-status-syncs=1",
	"controllerManager.mirroring-concurrent-service-endpoint-syncs=1",
	"controllerManager.pvclaimbinder-sync-period=1s",
	"scheduler.podMaxBackoffSeconds=600 scheduler.podInitialBackoffSeconds=200",
	"scheduler.podInitialBackoffSeconds=9 scheduler.podMaxBackoffSeconds=600",
	"csiProvisioner.kube-api-burst=1", "csiProvisioner.kube-api-burst=1 csiProvisioner.kube-api-qps=1", "csiProvisioner.worker-threads=1",
	"csiAttacher.kube-api-burst=1", "csiAttacher.kube-api-burst=1 csiAttacher.kube-api-qps=1", "csiAttacher.worker-threads=1",
	"csiResizer.kube-api-burst=1", "csiResizer.kube-api-burst=1 csiResizer.kube-api-qps=1", "csiResizer.workers=1",
	"keda.kube-api-burst=1", "keda.kube-api-burst=1 keda.kube-api-qps=1", "keda.KEDA_SCALEDOBJECT_CTRL_MAX_RECONCILES=1",
	"argoRollouts.burst=1", "argoRollouts.burst=1 argoRollouts.qps=1", "argoRollouts.rollout-threads=1",
	"clusterAutoscaler.kube-client-burst=1", "clusterAutoscaler.kube-client-burst=1 clusterAutoscaler.kube-client-qps=1",
	"autoscaler=karpenter karpenter.kube-client-burst=1", "autoscaler=karpenter karpenter.kube-client-burst=1 karpenter.kube-client-qps=1",
}

// limitStory gives the controllers several objects at once.
func limitStory() string {
	const pod = `{metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: c, image: web, resources: {requests: {cpu: "1"}}}]}}`
	objects := []string{
		`v1, kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`,
		`resource.k8s.io/v1, kind: ResourceClaimTemplate, spec: {spec: {devices: {}}}`,
		`v1, kind: Pod, spec: {resourceClaims: [{name: d, resourceClaimTemplateName: %[1]s}], containers: [{name: c, image: web, ` +
			`volumeMounts: [{name: v, mountPath: /v}]}], ` +
			`volumes: [{name: v, persistentVolumeClaim: {claimName: %[1]s}}]}`,
		`admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, spec: {validations: [{expression: "true"}], matchConstraints: ` +
			`{resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}}`,
		`v1, kind: Secret, type: kubernetes.io/service-account-token`,
		`apps/v1, kind: Deployment, spec: {selector: {matchLabels: {app: %[1]s}}, template: ` + pod + `}`,
		`keda.sh/v1alpha1, kind: ScaledObject, spec: {scaleTargetRef: {name: %[1]s}, ` +
			`triggers: [{type: rabbitmq, name: orders, metadata: {queueName: orders, mode: QueueLength, value: "20"}}]}`,
		`argoproj.io/v1alpha1, kind: Rollout, spec: {strategy: {canary: {}}, selector: {matchLabels: {app: r%[1]s}}, template: ` +
			strings.Replace(pod, "app: ", "app: r", 1) + `}`,
	}
	var story strings.Builder
	story.WriteString(`  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    autoscaler: cluster-autoscaler
    nodePools: [{name: n, count: 1, zones: [a], capacity: {cpu: "4"}, autoscaling: {max: 5}}]
  steps:
  - kubectl: apply -f -
    manifest: |
`)
	names := []string{"a", "b", "c", "d", "e", "f"}
	for _, object := range objects {
		for _, name := range names {
			const meta = `metadata: {name: %[1]s, annotations: {kubernetes.io/service-account.name: default}}`
			fmt.Fprintf(&story, "      ---\n      {apiVersion: "+object+", "+meta+"}\n", name)
		}
	}
	story.WriteString("  - at: 3m\n    kubectl:\n")
	for _, name := range names {
		fmt.Fprintf(&story, "    - >-\n      patch pvc %s -p '{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"2Gi\"}}}}'\n", name)
	}
	return story.String() + "  - {at: 4m, wait: \"true\"}\n"
}

// limitName returns the name of the setting that a row of limitEffects tries.
func limitName(row string) string {
	name, _, _ := strings.Cut(row[strings.LastIndex(row, " ")+1:], "=")
	return name
}

func TestEveryLimitHasItsEffect(t *testing.T) {
	story, digests := limitStory(), map[string]string{}
	digest := func(changed []string) string {
		key := strings.Join(changed, " ")
		if digests[key] == "" {
			digests[key] = runWith(t, story, changed...).Digest
		}
		return digests[key]
	}
	for _, row := range limitEffects {
		if all := strings.Fields(row); digest(all) == digest(all[:len(all)-1]) {
			t.Errorf("the run is the same without %s", limitName(row))
		}
	}
}

func TestAddOnsRefuseWhatTheyLack(t *testing.T) {
	for addOn, want := range map[string]string{
		"csi: {}":                               `"csi" has no settings: want one of csiProvisioner, `,
		"csiResizer: {extraArgs: {workers: 0}}": "want 1 to 1000",
		"csiResizer: {extraArgs: {threads: 2}}": "threads",
	} {
		s := decode(t, "  cluster: {addOns: {"+addOn+"}}\n  steps: [{kubectl: get nodes}]\n")
		if _, err := scenarios.Start(s, scenarios.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", addOn, err, want)
		}
	}
}
