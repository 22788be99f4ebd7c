package drill

import (
	"strings"
	"testing"
)

func TestFindingsOfAChangeNameWhatLedToThem(t *testing.T) {
	const claim = `
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: default, annotations: {argocd.argoproj.io/sync-options: prune=False}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`
	checkDeployments(t, []changeCase{
		{name: "misspelled option", old: withArgo("", "", shop+claim), present: withArgo("", "", shop),
			want: []string{"destroyed-by-change"}, says: "prune=False"},
		{name: "refused selector", old: plain(shop), present: plain(strings.ReplaceAll(shop, "app: web", "app: shop")),
			want: []string{"step-failed", "ineffective"}, says: "because it selects the new pods of"},
	})
}
