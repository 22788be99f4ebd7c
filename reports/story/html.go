package story

import (
	_ "embed"
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

//go:embed drawings.html
var pageText string

// ChartStyle is the CSS that the result of Outline needs.
//
//go:embed chart.css
var ChartStyle template.CSS

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"clock": units.Clock,
	"sign": func(line string) string {
		switch {
		case strings.HasPrefix(line, "+"):
			return "added"
		case strings.HasPrefix(line, "-"):
			return "removed"
		}
		return ""
	},
}).Parse(pageText))

// pageData is the story with what is drawn.
type pageData struct {
	*Story
	Bands  []band
	Ticks  []tick
	Points []point
	Broke  float64
}

// band is a step or a fault in the timeline. X and Width are in percent.
type band struct {
	X, Width float64
	Text     string
	Fault    bool
	// Indent is the room before the text. If Left is true, the text ends before the band, and Indent is the room after it.
	Indent float64
	Left   bool
}

type tick struct {
	X    float64
	Text string
}

// point is a chance in the chart, whose Y counts from the top in percent.
type point struct {
	X, Y, Low, High float64
	Text            string
}

// leastWidth makes what takes no time visible, in percent.
const leastWidth = .5

// longestLabel is the width at which the text of a band is shortened. The table has all of it.
const longestLabel = 100

func drawing[T pageData | Change](name string, data T) template.HTML {
	var b strings.Builder
	if err := page.ExecuteTemplate(&b, name, data); err != nil {
		panic(err) // The template does not fit its data.
	}
	return template.HTML(b.String())
}

func (s *Story) draw() pageData {
	end := s.At
	for i := range s.Timeline {
		end = max(end, s.Timeline[i].At, min(s.Timeline[i].Until, s.At))
	}
	end = max(end, time.Millisecond)
	x := func(d time.Duration) float64 { return 100 * float64(min(max(d, 0), end)) / float64(end) }
	data := pageData{Story: s, Broke: x(s.At)}
	for i := range s.Timeline {
		e := &s.Timeline[i]
		b := band{X: min(x(e.At), 100-leastWidth), Text: layout.Cut(e.Text, longestLabel), Fault: e.Fault}
		until := max(e.Until, e.At)
		if e.Lasts {
			until = end
		}
		b.Width = max(x(until)-b.X, leastWidth)
		if b.Left, b.Indent = b.X > 50, b.X; b.Left {
			b.Indent = 100 - b.X
		}
		data.Bands = append(data.Bands, b)
	}
	step := tickStep(end)
	for t := time.Duration(0); t <= end*9/10; t += step {
		data.Ticks = append(data.Ticks, tick{x(t), units.ShortClock(t)})
	}
	for _, c := range s.Chances {
		data.Points = append(data.Points, point{
			X: x(c.At), Y: 100 - 100*float64(c.Failed)/float64(max(c.Of, 1)), Low: 100 - 100*c.Low, High: 100 - 100*c.High,
			Text: fmt.Sprintf("%s: %d of %d", units.Clock(c.At), c.Failed, c.Of),
		})
	}
	return data
}

// tickStep is a round time of which at most six fit into a duration.
func tickStep(end time.Duration) time.Duration {
	for _, step := range []time.Duration{
		time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute,
		30 * time.Minute, time.Hour, 3 * time.Hour, 6 * time.Hour,
	} {
		if end/step <= 6 {
			return step
		}
	}
	return (end / 6).Round(time.Hour)
}
