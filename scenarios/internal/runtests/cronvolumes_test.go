package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

const cronJobWithClaim = `
  cluster: {csiDrivers: [ebs.csi.aws.com], nodePools: [{name: node, count: 2}]}
  steps:
  - kubectl: create -f -
    manifest: |
      {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disk}, provisioner: ebs.csi.aws.com}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      ---
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: backup}
      spec:
        schedule: "1 * * * *"
        jobTemplate:
          spec:
            template:
              spec:
                restartPolicy: Never
                containers: [{name: backup, image: backup, volumeMounts: [{name: data, mountPath: /data}]}]
                volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
  - chaos: {kind: VolumeChaos, spec: {action: %s, mode: all, selector: {nodes: [node-*]}}}
  timeout: %s`

// The Job ends a few seconds before the shorter timeout. With this seed, the disk would be detached by then without the fault.
func TestTheLastingVolumeOfACronJobGetsTimeToDetach(t *testing.T) {
	isUnjudged := func(n reports.Note) bool {
		return n.Code == "turnover-unjudged" && n.Objects[0].Kind == "VolumeAttachment"
	}
	for _, c := range []struct {
		action, timeout string
		fails           bool
	}{
		{action: "detach-slow", timeout: "80s"},
		{action: "detach-slow", timeout: "170s", fails: true},
		{action: "detach-fail", timeout: "80s", fails: true},
	} {
		r := runHeartbeats(t, fmt.Sprintf(cronJobWithClaim, c.action, c.timeout), scenarios.Options{Seed: 2})
		isReported := strings.Contains(fmt.Sprint(messages(r)), "volumeattachment")
		if r.Held() == c.fails || isReported != c.fails || slices.ContainsFunc(r.AllNotes(), isUnjudged) == c.fails {
			t.Errorf("%s until %s: %q, notes %v", c.action, c.timeout, messages(r), r.Notes)
		}
	}
}
