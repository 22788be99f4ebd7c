package calibrate

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

func resultOf(t *testing.T, scrapes ...*Scrape) *Result {
	t.Helper()
	result, err := Calibrate(scrapes, Options{Name: "test"})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestListsCountOnceUnderTheNamesOfEachVersion(t *testing.T) {
	rows := func(lists string) map[string]format.CostOverride {
		lists += strings.ReplaceAll(lists, "fetched", "returned")
		text := cpuSeconds + " %d\napiserver_request_total{verb=\"LIST\"} %d\n"
		return resultOf(t, parse(t, "a", fmt.Sprintf(text, 0, 0), 0), parse(t, "b", fmt.Sprintf(text, 20, 20_000)+lists, 10*time.Second)).Table.Rows
	}
	const cache, unified = cacheFetched + " 3e6\n", storageFetched + "{storage=\"etcd\"} 1e6\n" + storageFetched + "{storage=\"watchcache\"} 3e6\n"
	want := rows(cache + storageFetched + " 1e6\n")
	if reflect.DeepEqual(rows(""), want) {
		t.Error("lists have no effect")
	}
	for name, lists := range map[string]string{"v1.37": unified, "v1.37 with hidden metrics": unified + cache, "no watch cache": storageFetched + " 4e6\n"} {
		if !reflect.DeepEqual(rows(lists), want) {
			t.Errorf("%s: the table differs from that of v1.36", name)
		}
	}
}

// The real scrapes are joined as if the scheduler's process ran all components. etcd keeps its own endpoint.
func TestOneProcessGivesTheRowsThatNeedNoCPUTime(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/real.txtar")
	if err != nil {
		t.Fatal(err)
	}
	var apart, joined []*Scrape
	texts, ofProcess := map[string]string{}, regexp.MustCompile(`(?m)^(process|go)_.*\n`)
	for _, f := range archive.Files {
		apart, texts[f.Name] = append(apart, parse(t, f.Name, string(f.Data), 0)), string(f.Data)
	}
	for _, f := range archive.Files {
		if at, ok := strings.CutPrefix(f.Name, scheduler.name); ok {
			own := func(c *component) string { return ofProcess.ReplaceAllString(texts[c.name+at], "") }
			process := strings.Join(ofProcess.FindAllString(string(f.Data), -1), "")
			joined = append(joined, parse(t, "k3s"+at, process+own(apiServer)+own(scheduler)+own(controllerManager), 0), parse(t, "etcd"+at, process+own(etcd), 0))
		}
	}
	got, want := resultOf(t, joined...), resultOf(t, apart...).Table.Rows
	maps.DeleteFunc(want, func(row string, _ format.CostOverride) bool {
		return row != fsyncRow && !strings.HasPrefix(row, "scheduler.")
	})
	if len(got.Fitted) != 2 || !reflect.DeepEqual(got.Table.Rows, want) || strings.Count(strings.Join(got.Left, "\n"), "shares its process") != 3 {
		t.Error(strings.Join(got.Lines(160), "\n"))
	}
}
