package refs

import (
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

func TestRemovedObjectsHaveThePlaceOfTheirOwners(t *testing.T) {
	l := Locator{Objects: reports.Places{
		To(api.Deployments, "a/web"):     {File: "web.yaml", Line: 1},
		To(api.Deployments, "a/web-api"): {File: "api.yaml", Line: 1},
		To(api.StatefulSets, "a/web"):    {File: "web.yaml", Line: 20},
		To(api.CronJobs, "a/backup"):     {File: "backup.yaml", Line: 1},
	}}
	for _, c := range []struct {
		object reports.Ref
		want   string
	}{
		{object: To(api.Pods, "a/web-6444769cf-qq6kj"), want: "web.yaml:1"},
		{object: To(api.Pods, "a/web-api-6444769cf-qq6kj"), want: "api.yaml:1"},
		{object: To(api.Pods, "a/web-0"), want: "web.yaml:20"},
		{object: To(api.Pods, "a/backup-29000000-qq6kj"), want: "backup.yaml:1"},
		{object: To(api.Jobs, "a/backup-29000000"), want: "backup.yaml:1"},
		{object: To(api.Pods, "b/web-0")},
		{object: To(api.Services, "a/web-0")},
	} {
		f := reports.Finding{Objects: []reports.Ref{c.object}}
		l.PlaceFinding(&f)
		if f.Place.String() != c.want {
			t.Errorf("%s is at %q, want %q", c.object, f.Place, c.want)
		}
	}
}
