//go:build long

package browser

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	devtools "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"
)

var (
	programPath = flag.String("program", "../../../../bin/fauxkube", "the `PROGRAM` that writes the pages")
	keep        = flag.String("keep", "", "a `FOLDER` for the pages and their screenshots")
)

// command is a command line of the program, with its exit status. In it, PAGE stands for the page's file.
type command struct {
	status int
	line   string
}

// pages has each kind of page. The commands run in a copy of testdata.
var pages = []struct {
	name     string
	commands []command
	// written is a pattern for the page's file if no command names it.
	written string
	// first are patterns for the text of the first screen.
	first []string
}{
	{name: "run", commands: []command{{1, "run sale.yaml --html PAGE"}}, first: []string{
		`Can the shop take`, `[\d.]+ % of the requests succeeded; at least 99.9 % were wanted`, `api has minReplicas.*overloaded`,
		`Timeline`,
	}},
	{name: "run-requests", commands: []command{{0, "run lost-requests --html PAGE"}}, first: []string{`Throughput up to \d+/s`}},
	{name: "run-jobs", commands: []command{{0, "run jobs.yaml --html PAGE"}}, first: []string{`up to \d running, up to \d waiting`}},
	{name: "seeds-requests", commands: []command{{0, "run lost-requests --seeds 1-3 --html PAGE"}}, first: []string{`3 of 3 runs held`}},
	{name: "run-held", commands: []command{{0, "run quickstart --html PAGE"}}, first: []string{`^held .*the run met its`, `Timeline`}},
	{name: "run-unready", commands: []command{{1, "run -f large.yaml --html PAGE"}}, first: []string{`no replica of .* 2 were wanted`, `Insufficient cpu`}},
	{name: "run-long-names", commands: []command{{1, "run long.yaml --html PAGE"}}, first: []string{`were wanted`}},
	{name: "seeds", commands: []command{{1, "run crash.yaml --seeds 1-8 --html PAGE"}}, first: []string{`\d of 8 runs failed`, `was wanted`, `time .*tolerationSeconds`}},
	{name: "suite", commands: []command{{1, "test crash.yaml upgrade.yaml quickstart --seeds 1-2 --html PAGE"}}, first: []string{
		`^failed .*2 of 3 scenarios failed`, `seed \d.*wanted`,
	}},
	{name: "baseline", commands: []command{
		{0, "run scale-up --seeds 1-2 --json before.json"},
		{1, "test scale-up --seeds 1-2 --baseline before.json --set scheduler.kube-api-qps=5 --set scheduler.kube-api-burst=1 --html PAGE"},
	}, first: []string{`regression`}},
	{
		name:     "hunt",
		commands: []command{{1, "hunt fragile.yaml --seeds 6 --jobs 1 --stories 1 --out hunt"}},
		written:  "hunt/fragile.html",
		first:    []string{`were wanted`, `the failure is gone without step`},
	},
	{name: "story", commands: []command{{1, "hunt fragile.yaml --seeds 2 --jobs 1 --stories 1 --plant replicaset/creates-twice --out story"}}, written: "story/fragile-1-*.html", first: []string{
		`a ReplicaSet never creates`, `this bug was planted`,
	}},
	{name: "drill", commands: []command{{1, "drill -f spread.yaml --html PAGE"}}, first: []string{`roll-out of deployment/web never finishes`, `affinity rules`, `maxUnavailable: 1`}},
	{name: "drill-cluster", commands: []command{{1, "drill --cluster cluster.json.gz --html PAGE"}}, first: []string{
		`\d+ causes`, `spot instances`, `another pool`,
	}},
	{name: "comparison", commands: []command{{0, "compare packing --scheduler default,most-allocated --seeds 1-6 --html PAGE"}}, first: []string{`most-allocated`}},
	{name: "sweep", commands: []command{{1, "run scale-up --vary nodes=1,2,10 --seeds 1-2 --html PAGE"}}, first: []string{`breaks at nodes=1`}},
	{name: "sweep-overload", commands: []command{
		{0, "init --examples"},
		{0, "run scenarios/examples/web-load.yaml --vary rate=100,400,800 --html PAGE"},
	}, first: []string{`requests are lost from rate=400 on`, `the workers of shop/web`}},
	{name: "drill-held", commands: []command{
		{0, "init --examples"},
		{0, "drill -f scenarios/examples/shop.yaml --html PAGE"},
	}, first: []string{`the loss of a zone costs deployment/shop [\d,]+ requests`, `preStop`}},
	{name: "drill-change", commands: []command{
		{0, "init --examples"},
		{1, "drill -f scenarios/examples/shop-next.yaml --from scenarios/examples/shop.yaml --html PAGE"},
	}, first: []string{`without endpoints`}},
	{name: "diff", commands: []command{
		{0, "run scale-up --seeds 1-2 --json a.json"},
		{1, "run scale-up --seeds 1-2 --set scheduler.kube-api-qps=5 --set scheduler.kube-api-burst=1 --json b.json"},
		{1, "report diff a.json b.json --html PAGE"},
	}, first: []string{`a\.json`, `b\.json`, `now fails with 2 seeds: the p99 time from the first scheduling attempt was [\d.]+ s`}},
	{name: "diff-comparisons", commands: []command{
		{0, "compare packing --scheduler default,bin-packing --seeds 6 --json c.json"},
		{0, "report diff c.json c.json --html PAGE"},
	}, first: []string{`are equal`}},
	{name: "trend", commands: []command{
		{0, "run scale-up --seeds 1-2 --json stored/1.json"},
		{0, "run scale-up --seeds 1-2 --json stored/2.json"},
		{1, "run scale-up --seeds 1-2 --set scheduler.kube-api-qps=5 --set scheduler.kube-api-burst=1 --json stored/3.json"},
		{1, "report trend stored --order name --html PAGE"},
	}, first: []string{`scale-up`}},
	{name: "perf", commands: []command{{1, "perf perf --nodes 3 --html PAGE"}}, first: []string{`p99 start-up time of pods was [\d.]+ m?s; at most 100ms was wanted`}},
	{
		name:     "perf-burner",
		commands: []command{{0, "perf perf/burner.yaml --nodes 3 --html PAGE"}},
		first:    []string{`^held`, `latency of 30 pods by phase`, `PodScheduled`},
	},
}

func absolute(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// write runs commands in a new folder, and returns the page that they have written.
func write(t *testing.T, commands []command, written string) string {
	t.Helper()
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	copyFile(t, "../../../../scenarios/examples/cluster.json.gz", filepath.Join(folder, "cluster.json.gz"))
	if err := os.Mkdir(filepath.Join(folder, "stored"), 0o750); err != nil {
		t.Fatal(err)
	}
	if written == "" {
		written = "page.html"
	}
	for _, c := range commands {
		process := exec.CommandContext(t.Context(), absolute(t, *programPath), strings.Fields(strings.Replace(c.line, "PAGE", written, 1))...)
		process.Dir, process.Env = folder, append(os.Environ(), "GITHUB_STEP_SUMMARY=")
		output, err := process.CombinedOutput()
		if process.ProcessState == nil || process.ProcessState.ExitCode() != c.status {
			t.Fatalf("%s: %v, want status %d:\n%s", c.line, err, c.status, output)
		}
	}
	files, err := filepath.Glob(filepath.Join(folder, written))
	if err != nil || len(files) != 1 {
		t.Fatalf("want one file %s, got %v, %v", written, files, err)
	}
	return files[0]
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	data, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Each page has its answer on the first screen and no error in the console, all its text can be read, and the keyboard works.
func TestPages(t *testing.T) {
	if *keep != "" {
		if err := os.MkdirAll(*keep, 0o750); err != nil {
			t.Fatal(err)
		}
	}
	b := newTab(t)
	for _, p := range pages {
		t.Run(p.name, func(t *testing.T) {
			file := write(t, p.commands, p.written)
			if *keep != "" {
				copyFile(t, file, filepath.Join(*keep, p.name+".html"))
			}
			for _, s := range screens {
				pictures := ""
				if *keep != "" {
					pictures = filepath.Join(*keep, p.name+"-"+s.String())
				}
				if problems := b.check(t, file, s, p.first, pictures); len(problems) > 0 {
					const shown = 8
					t.Errorf("%v has %d problems:\n%s", s, len(problems), strings.Join(problems[:min(len(problems), shown)], "\n"))
				}
			}
		})
	}
}

// TestPages intercepts downloads. This one shows that the page's security policy lets a file reach the disk.
func TestAFigureIsDownloaded(t *testing.T) {
	b, folder := newTab(t), t.TempDir()
	if _, err := chromedp.Call(b.ctx, devtools.SetDownloadBehavior, devtools.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: folder}); err != nil {
		t.Fatal(err)
	}
	run(t, b, chromedp.Navigate("file://"+write(t, []command{{0, "run quickstart --html PAGE"}}, "")))
	run(t, b, chromedp.Evaluate[chromedp.Void]("document.querySelector('.timeline .save').click()"))
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if data, _ := os.ReadFile(filepath.Join(folder, "timeline-of-seed-1.svg")); strings.HasSuffix(string(data), "</svg>") {
			return
		}
	}
	t.Error("the timeline was not saved")
}
