package kubeburner

import (
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/templates"
)

func TestPercentilesBetweenRanksAreMeans(t *testing.T) {
	for _, c := range []struct {
		values []int64
		want   quantiles
	}{
		{[]int64{7}, quantiles{P50: 7, P95: 7, P99: 7, Min: 7, Max: 7, Avg: 7}},
		{[]int64{30, 10}, quantiles{P50: 10, P95: 20, P99: 20, Min: 10, Max: 30, Avg: 20}},
		{[]int64{100, 20, 40, 10, 31}, quantiles{P50: 25, P95: 70, P99: 70, Min: 10, Max: 100, Avg: 40}},
	} {
		if got := newQuantiles(c.values); got != c.want {
			t.Errorf("%v: got %+v, want %+v", c.values, got, c.want)
		}
	}
}

func TestRetriesEndBeforeTheLimit(t *testing.T) {
	// kube-burner makes ceil(log3(limit/first)) attempts: 4 within a minute, and 9 within 4 hours.
	if short, long := backoff(time.Second, time.Minute), backoff(time.Second, 4*time.Hour); len(short) != 3 || len(long) != 8 {
		t.Errorf("got %v and %v", short, long)
	}
}

func TestFunctionsOfKubeBurner(t *testing.T) {
	parsed, err := templates.Parse(functions(templates.Env{}, map[string]string{"A": "b"}), false, templates.Source{Text: `
{{ GetSubnet24 258 }} {{ GetIPAddress "a b c d" 1 2 }} {{ Binomial 5 2 }} {{ IndexToCombination nil 1 4 2 }} {{ expandenv "$A$HOME" }}`})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := parsed.Render(nil); strings.TrimSpace(string(got)) != "1.1.2.0/24 c d 10 [0 2] b" {
		t.Errorf("got %s, %v", got, err)
	}
}
