package judgetest

import "fmt"

// The functions of this file return manifests. Their arguments are fields in YAML's flow style, without the braces around them.

// Manifest returns an object with a name and further fields.
func Manifest(apiVersion, kind, name, fields string) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}", apiVersion, kind, name, fields)
}

// Container returns the field of a pod with one container.
func Container(image, fields string) string {
	return fmt.Sprintf("containers: [{name: main, image: %s, %s}]", image, fields)
}

// Pod returns the pod web, which has no controller.
func Pod(spec string) string { return Manifest("v1", "Pod", "web", "spec: {"+spec+"}") }

// Workload returns a Deployment, StatefulSet or DaemonSet with the name web, whose pods have the label app=web.
func Workload(kind, spec, podSpec string) string {
	const format = "spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {%s}}, %s}"
	return Manifest("apps/v1", kind, "web", fmt.Sprintf(format, podSpec, spec))
}

// Deployment returns the Deployment web with two replicas.
func Deployment(podSpec string) string { return Workload("Deployment", "replicas: 2", podSpec) }

// Job returns the Job work.
func Job(image, spec string) string {
	return Manifest("batch/v1", "Job", "work", "spec: {"+jobTemplate(image)+", "+spec+"}")
}

// CronJob returns the CronJob work.
func CronJob(image, spec string) string {
	return Manifest("batch/v1", "CronJob", "work", "spec: {jobTemplate: {spec: {"+jobTemplate(image)+"}}, "+spec+"}")
}

func jobTemplate(image string) string {
	return "template: {spec: {restartPolicy: Never, " + Container(image, "") + "}}"
}

// Claim returns the claim data for one GiB.
func Claim(spec string) string {
	const usual = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}"
	return Manifest("v1", "PersistentVolumeClaim", "data", "spec: {"+usual+", "+spec+"}")
}
