// Package manifests holds small manifests with the errors that kube-apiserver v1.36 has for them. The registry's tests
// expect the same of ours; the module cluster/oracle compares the file with upstream's own validation, and writes it.
package manifests

import (
	_ "embed"
	"fmt"
	"strings"
)

// Text is the file of cases. A case is a line "BASE FRAGMENT", with each error on an indented line below it, sorted. A case
// without errors is accepted.
//
//go:embed cases.txt
var Text string

// Case is one manifest with its errors, or a strategic merge patch of a manifest that is valid.
type Case struct {
	Line     int
	Title    string
	Manifest string
	Errors   []string

	// Subresource is that of pods to which the Patch is sent.
	Subresource, Patch string
}

const (
	podBase  = "containers: [{name: c, image: i}], volumes: [{name: v, emptyDir: {}}, {name: p, persistentVolumeClaim: {claimName: p}}]"
	template = "template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}"
	selected = "selector: {matchLabels: {a: b}}, " + template
)

// bases are valid manifests, except that some need what the fragment adds at the $.
var bases = map[string]string{
	"pod":         "{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {" + podBase + ", $}}",
	"container":   "{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {" + strings.Replace(podBase, "image: i", "image: i, $", 1) + "}}",
	"init":        "{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {initContainers: [{name: i, image: i, $}], " + podBase + "}}",
	"volume":      "{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {containers: [{name: c, image: i}], volumes: [{name: v, $}]}}",
	"template":    "{apiVersion: apps/v1, kind: Deployment, metadata: {name: x}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {" + podBase + ", $}}}}",
	"deployment":  "{apiVersion: apps/v1, kind: Deployment, metadata: {name: x}, spec: {" + selected + ", $}}",
	"daemonset":   "{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {" + selected + ", $}}",
	"statefulset": "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: x}, spec: {" + selected + ", $}}",
	"job":         "{apiVersion: batch/v1, kind: Job, metadata: {name: x}, spec: {" + strings.Replace(template, "spec: {", "spec: {restartPolicy: Never, ", 1) + ", $}}",
	"cronjob":     "{apiVersion: batch/v1, kind: CronJob, metadata: {name: x}, spec: {jobTemplate: {spec: {" + strings.Replace(template, "spec: {", "spec: {restartPolicy: Never, ", 1) + "}}, $}}",
	"service":     "{apiVersion: v1, kind: Service, metadata: {name: x}, spec: {ports: [{port: 80}], $}}",
	"port":        "{apiVersion: v1, kind: Service, metadata: {name: x}, spec: {ports: [{port: 80, $}]}}",
	"secret":      "{apiVersion: v1, kind: Secret, metadata: {name: x}, $}",
	"budget":      "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: x}, spec: {selector: {matchLabels: {a: b}}, $}}",
	"limits":      "{apiVersion: v1, kind: LimitRange, metadata: {name: x}, spec: {limits: [{$}]}}",
	"autoscaler":  "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: x}, spec: {$}}",
	"metric":      "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: x}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: x}, maxReplicas: 3, metrics: [{$}]}}",
	"claim":       "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: x}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, $}}",
}

// updated are the pods that patches of a subresource apply to.
var updated = map[string]string{
	"resize": `{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {
		containers: [{name: c, image: i, resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 128Mi}}}, {name: d, image: i}],
		initContainers: [{name: i, image: i, resources: {requests: {cpu: 50m}}}, {name: s, image: i, restartPolicy: Always}]}}`,
	"ephemeralcontainers": "{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {" + podBase + "}}",
}

// Cases reads the file.
func Cases() []Case {
	var cases []Case
	for i, line := range strings.Split(strings.TrimSpace(Text), "\n") {
		switch line = strings.TrimSuffix(line, "\r"); {
		case line == "" || line[0] == '#':
		case line[0] == ' ':
			c := &cases[len(cases)-1]
			c.Errors = append(c.Errors, strings.TrimSpace(line))
		default:
			name, fragment, _ := strings.Cut(line, " ")
			if pod, isUpdate := updated[name]; isUpdate {
				cases = append(cases, Case{Line: i + 1, Title: line, Manifest: pod, Subresource: name, Patch: "{spec: {" + fragment + "}}"})
				continue
			}
			base, known := bases[name]
			if !known {
				panic(fmt.Sprintf("cases.txt:%d: no base %q", i+1, name))
			}
			cases = append(cases, Case{Line: i + 1, Title: line, Manifest: strings.Replace(base, "$", fragment, 1)})
		}
	}
	return cases
}
