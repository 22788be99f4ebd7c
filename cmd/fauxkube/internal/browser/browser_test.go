//go:build long

package browser

import (
	"context"
	_ "embed"
	"flag"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

var browserPath = flag.String("browser", "", "the `PROGRAM` of Chromium or Chrome, if it is not on the PATH")

//go:embed inspect.js
var inspectScript string

// screen is a window and a colour scheme.
type screen struct {
	width, height int64
	scheme        string
}

func (s screen) String() string { return fmt.Sprintf("%d-%s", s.width, s.scheme) }

var screens = []screen{{1280, 800, "light"}, {1280, 800, "dark"}, {390, 844, "light"}, {390, 844, "dark"}}

// tab is a tab of a browser that can look up no host.
type tab struct {
	ctx context.Context
	// problems are what is wrong with the page that is being checked.
	problems []string
}

func newTab(t *testing.T) *tab {
	t.Helper()
	options := slices.Concat(chromedp.DefaultExecAllocatorOptions[:], []chromedp.ExecAllocatorOption{
		chromedp.DisableGPU, chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-quic", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND"),
	})
	if *browserPath != "" {
		options = append(options, chromedp.ExecPath(*browserPath))
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	t.Cleanup(stop)
	ctx, closeTab := chromedp.NewContext(allocator)
	t.Cleanup(closeTab)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("the browser does not start; install Chromium, or name it with -browser: %v", err)
	}
	return &tab{ctx: ctx}
}

func (b *tab) report(problems ...string) { b.problems = append(b.problems, problems...) }

// patience is how long the browser may take for one action.
const patience = 2 * time.Minute

func run[T any](t *testing.T, b *tab, action chromedp.Action[T]) T {
	t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// call returns the result of a function of inspect.js.
func call[T any](t *testing.T, b *tab, function string) T {
	t.Helper()
	return run(t, b, chromedp.Evaluate[T]("inspect."+function))
}

// check loads a page and returns what is wrong with it. first are patterns for its first screen. If pictures is not empty, it is the beginning
// of the names of screenshots.
func (b *tab) check(t *testing.T, file string, s screen, first []string, pictures string) []string {
	t.Helper()
	b.problems = nil
	ctx, cancel := context.WithTimeout(b.ctx, 5*patience)
	defer cancel()
	run(t, b, chromedp.Navigate("about:blank")) // Otherwise the browser reloads, and restores what was selected.
	console, requests := chromedp.Console(ctx), chromedp.Events(ctx, network.RequestWillBeSent)
	scheme := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: s.scheme}}}
	if _, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, scheme); err != nil {
		t.Fatal(err)
	}
	address := (&url.URL{Scheme: "file", Path: filepath.ToSlash(file)}).String()
	run(t, b, chromedp.Steps(chromedp.EmulateViewport(s.width, s.height), chromedp.Navigate(address), chromedp.Evaluate[chromedp.Void](inspectScript)))
	if pictures != "" {
		b.photograph(t, pictures, s)
	}
	b.checkText(t, first)
	if s.scheme == "light" {
		b.checkFigures(t, pictures)
		b.checkKeyboard(t)
	}
	// One more message and one more page mark the ends of the two streams.
	const last = "checked"
	run(t, b, chromedp.Steps(chromedp.Evaluate[chromedp.Void](fmt.Sprintf("console.log(%q)", last)), chromedp.Navigate("data:,"+last)))
	for m, err := range console {
		if err != nil {
			t.Fatal(err)
		} else if m.Text == last {
			break
		}
		b.report("the console has a message: " + m.String())
	}
	for e, err := range requests {
		if err != nil {
			t.Fatal(err)
		} else if e.Request.URL == "data:,"+last {
			break
		} else if e.Request.URL != address {
			b.report("the page loads " + e.Request.URL)
		}
	}
	return b.problems
}

// checkText checks the first screen, and then the whole page with all sections open.
func (b *tab) checkText(t *testing.T, first []string) {
	t.Helper()
	text := call[string](t, b, "firstScreen()")
	for _, pattern := range first {
		if !regexp.MustCompile(pattern).MatchString(text) {
			b.report(fmt.Sprintf("the first screen lacks %#q: %s", pattern, text))
		}
	}
	call[chromedp.Void](t, b, "unfold()")
	if hash := stepHash.FindString(call[string](t, b, "state()")); hash != "" {
		b.report("a step is shown by its hash: " + hash)
	}
	b.report(call[[]string](t, b, "layout()")...)
}

// checkFigures saves each figure as SVG. It keeps the first files if pictures is not empty.
func (b *tab) checkFigures(t *testing.T, pictures string) {
	t.Helper()
	saved := run(t, b, chromedp.Evaluate[struct {
		Files    []string `json:"files"`
		Problems []string `json:"problems"`
	}]("inspect.saved()", chromedp.EvalAwaitPromise))
	if b.report(saved.Problems...); pictures == "" {
		return
	}
	const kept = 4
	for i, file := range saved.Files[:min(len(saved.Files), kept)] {
		if err := os.WriteFile(fmt.Sprintf("%s-%d.svg", pictures, i+1), []byte(file), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

var stepHash = regexp.MustCompile(`step-[0-9a-f]{8}`)

// photograph saves the first screen, and the whole page of a laptop with a light scheme.
func (b *tab) photograph(t *testing.T, name string, s screen) {
	t.Helper()
	save := func(suffix string, action chromedp.Action[[]byte]) {
		if err := os.WriteFile(name+suffix, run(t, b, action), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	save(".png", chromedp.CaptureScreenshot())
	if s == screens[0] {
		save("-whole.png", chromedp.FullScreenshot(100))
	}
}

// keys must each change what is shown, or move the focus, when an element has the focus.
var keys = []struct{ selector, name, key string }{
	{".timeline .lanes", "the right arrow", kb.ArrowRight},
	{"#map [tabindex='0']", "the right arrow", kb.ArrowRight},
	{"#map [tabindex='0']", "Enter", kb.Enter},
	{"summary", "Enter", kb.Enter},
}

func (b *tab) checkKeyboard(t *testing.T) {
	t.Helper()
	run(t, b, chromedp.KeyEvent(strings.Repeat(kb.Tab, call[int](t, b, "watchFocus()"))))
	b.report(call[[]string](t, b, "unreached()")...)
	for _, k := range keys {
		if !call[bool](t, b, fmt.Sprintf("focus(%q)", k.selector)) {
			continue
		}
		before := call[string](t, b, "state()")
		if run(t, b, chromedp.KeyEvent(k.key)); call[string](t, b, "state()") == before {
			b.report(fmt.Sprintf("%s does nothing on %s", k.name, k.selector))
		}
	}
	if call[bool](t, b, `focus("select")`) { // Its last choice must show something else than its first, and fit as well.
		run(t, b, chromedp.KeyEvent(kb.Home))
		before := call[string](t, b, "state()")
		if run(t, b, chromedp.KeyEvent(kb.End)); call[string](t, b, "state()") == before {
			b.report("the keys do nothing on select")
		}
		b.report(call[[]string](t, b, "layout()")...)
	}
}

// Each check fails for a page that is broken in its way, and none for a sound page.
func TestBrokenPagesFail(t *testing.T) {
	const head = `<!doctype html><meta charset="utf-8"><title>t</title><body style="background:#fff;color:#000"><h1>the answer</h1>`
	const saves = `<figure><p style="background:#eee">a label</p><button class="save" onclick="window.URL.createObjectURL(new Blob(['%s']));
		Object.assign(document.createElement('a'), {download: 'a.svg'}).click()">save</button></figure>`
	b := newTab(t)
	for i, c := range []struct{ body, want string }{
		{`<details><summary>more</summary>text</details>`, ""},
		{`<script>missing()</script>`, "the console has a message"},
		{`<script>console.error('x')</script>`, "the console has a message"},
		{`<img src="missing.png">`, "the page loads"},
		{`<details><summary>more</summary><p style="width:500px">text</p></details>`, "scrolls sideways"},
		{`<p style="width:30px;overflow:hidden">unabridged</p>`, "is cut off"},
		{`<svg width="100" height="30"><text x="-20" y="20">a label</text></svg>`, "is cut off"},
		{`<svg width="100" height="30"><text y="20">one</text><text x="9" y="20">two</text></svg>`, "overlaps"},
		{`<svg viewBox="0 0 1000 50"><text y="20">a label</text></svg>`, "too small"},
		{`<p style="color:#ddd">text</p>`, "too little contrast"},
		{`<pre style="width:30px;overflow:auto">a long line</pre>`, "cannot have the focus"},
		{`<p onclick="void 0">a button</p>`, "cannot be reached with Tab"},
		{`<button style="outline:none">a button</button>`, "does not show the focus"},
		{`<details><summary onclick="return false">more</summary>text</details>`, "Enter does nothing"},
		{`<select><option>a<option>b</select>`, "the keys do nothing"},
		{`<figure>a chart</figure>`, "cannot be saved"},
		{fmt.Sprintf(saves, "<svg>"), "is not plain SVG"},
		{fmt.Sprintf(saves, "<svg/>"), "lacks the text"},
		{fmt.Sprintf(saves, "<svg><text>a label</text></svg>"), "lacks the colour"},
		{`<p>step-0123abcd</p>`, "by its hash"},
		{`<style>h1 { margin-top: 900px }</style>`, "the first screen lacks"},
	} {
		file := filepath.Join(t.TempDir(), fmt.Sprint(i, ".html"))
		if err := os.WriteFile(file, []byte(head+c.body), 0o600); err != nil {
			t.Fatal(err)
		}
		got := strings.Join(b.check(t, file, screens[2], []string{"the answer"}, ""), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: the problems are %q, want %q", c.body, got, c.want)
		}
	}
}
