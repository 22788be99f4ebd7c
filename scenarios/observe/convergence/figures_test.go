package convergence

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

var (
	web, shop    = reports.Ref{Kind: "Deployment", Name: "web"}, reports.Ref{Kind: "Deployment", Name: "shop"}
	pod          = reports.Ref{Kind: "Pod", Name: "web-1"}
	node         = reports.Ref{Kind: "Node", Name: "node-0"}
	claim        = reports.Ref{Kind: "PersistentVolumeClaim", Name: "data"}
	wholeCluster = reports.Ref{}
)

// open stands for the end of an episode that lasts, and the run ends at runEnd.
const open, runEnd = -1, 1000

// script writes a log. Times are seconds, and within a second, the order of the calls decides. Ends come last in their second.
type script struct {
	Log
	calls int64
}

func seconds(n int) sim.Time { return sim.Time(time.Duration(n) * time.Second) }

func (s *script) compute(end Ending) *Figures {
	s.Window, end.At = 7*time.Minute, seconds(runEnd)
	return Compute(&s.Log, end)
}

func (s *script) at(second int) Moment {
	s.calls++
	return Moment{At: seconds(second), Order: int64(second)*1000 + s.calls}
}

func (s *script) end(second int) Moment {
	if second == open {
		return Never
	}
	m := s.at(second)
	m.Order += 500
	return m
}

func (s *script) change(step string, kind ChangeKind, second int, targets ...reports.Ref) *Change {
	c := &Change{Step: step, Kind: kind, Start: s.at(second)}
	for _, target := range targets {
		c.Delay, s.Touches = time.Minute, append(s.Touches, Touch{Moment: c.Start, Change: c, Target: target})
	}
	if kind == Load || kind == Traffic {
		c.Varied = func() sim.Time { return c.Start.At }
	}
	s.Changes = append(s.Changes, c)
	return c
}

// fault adds a fault, and its repair unless until is open.
func (s *script) fault(step string, second, until int, target reports.Ref) {
	c := s.change(step, Fault, second, target)
	if c.Lifted = Never; until != open {
		c.Lifted = s.change(step, Repair, until, target).Start
	}
}

func (s *script) episode(subject reports.Ref, from, to int, t Trigger) *Episode {
	t.Moment = s.at(from)
	e := &Episode{Subject: subject, Triggers: []Trigger{t}, To: s.end(to)}
	if subject.Kind == web.Kind {
		e.Workload = subject
	}
	s.Episodes = append(s.Episodes, e)
	return e
}

func (s *script) hit(e *Episode, second int, t Trigger) {
	t.Moment = s.at(second)
	e.Triggers = append(e.Triggers, t)
}

// write adds a step that writes a subject.
func (s *script) write(step string, subject reports.Ref, from, to int) *Episode {
	return s.episode(subject, from, to, Trigger{Kind: reports.Written, By: s.change(step, Write, from)})
}

func (s *script) stops(from, to int) {
	e := s.episode(pod, from, to, Trigger{Kind: reports.Controlled})
	e.Stops, e.Workload = true, web
}

func scaled(kind reports.Trigger, loads ...*Change) Trigger {
	t := Trigger{Kind: kind}
	for _, c := range loads {
		t.Candidates = append(t.Candidates, Touch{Moment: c.Start, Change: c})
	}
	return t
}

var (
	fails   = Trigger{Kind: reports.Unready, Pod: pod, Node: node}
	crashes = Trigger{Kind: reports.Switched, Pod: pod, Node: node}
)

// describe writes the longest time of each step, with "+" for a lower bound, and the certain part in parentheses.
func describe(f *Figures, log *Log) string {
	times := map[string]*Time{}
	for _, c := range log.Changes {
		name := c.Step
		if c.Kind == Repair {
			name += "-repair"
		}
		times[name] = Longer(times[name], f.After(c))
	}
	var all []string
	for _, name := range slices.Sorted(maps.Keys(times)) {
		t := times[name]
		text := fmt.Sprint(name, "=", t.Seconds())
		if t.AtLeast {
			text += "+"
		}
		if t.IsUncertain() {
			text += fmt.Sprintf("(%v)", t.Certain.Seconds())
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func TestEpisodesCountForTheirSteps(t *testing.T) {
	for _, c := range []struct {
		name string
		log  func(s *script)
		end  Ending
		want string
	}{
		{name: "a later crash is not the deployment's", want: "crash=350 up=6", log: func(s *script) {
			s.write("up", web, 0, 6)
			s.fault("crash", 7, open, node)
			s.episode(web, 7, 357, crashes)
		}},
		{name: "a crash during a roll-out counts for both", want: "crash=350 roll=360", log: func(s *script) {
			e := s.write("roll", web, 0, 360)
			s.fault("crash", 10, open, node)
			s.hit(e, 10, crashes)
		}},
		{name: "a crash while only an old pod stops", want: "crash=350 roll=45", log: func(s *script) {
			s.write("roll", web, 0, 20)
			s.stops(19, 45)
			s.fault("crash", 21, open, node)
			s.episode(web, 21, 371, crashes)
		}},
		{name: "a pod that stops has all steps of its workload", want: "less=40 up=45", log: func(s *script) {
			s.write("up", web, 0, 10)
			s.change("less", Write, 5)
			s.stops(6, 45)
		}},
		{name: "a later object unblocks pods", want: "config=20 up=80", log: func(s *script) {
			s.write("up", web, 0, 80)
			s.change("config", Write, 60)
		}},
		{name: "a step counts from its first write to the episodes of its last", want: "both=50 up=25", log: func(s *script) {
			c := s.change("both", Write, 0)
			s.write("up", shop, 25, 50)
			c.Acts = []Moment{s.at(30)}
		}},
		{name: "each arrival counts by itself", want: "arrivals=9", log: func(s *script) {
			s.write("arrivals", web, 0, 3)
			s.write("arrivals", shop, 100, 109)
		}},
		{name: "within an instant the order decides", want: "note=0 up=6", log: func(s *script) {
			s.change("note", Write, 0)
			s.write("up", web, 0, 6)
		}},
		{name: "an autoscaler reacts after an unrelated step", want: "note=0 peak=69", log: func(s *script) {
			peak := s.change("peak", Load, 0)
			s.change("note", Write, 1)
			s.episode(web, 45, 69, scaled(reports.ScaledUp, peak))
		}},
		{name: "an autoscaler reacts during another step's episode", want: "peak=90 roll=80", log: func(s *script) {
			peak := s.change("peak", Load, 0)
			s.hit(s.write("roll", web, 10, 90), 45, scaled(reports.ScaledUp, peak))
		}},
		{name: "a load that has had its effect leaves the next to the next", want: "calm=310 peak=60", log: func(s *script) {
			peak := s.change("peak", Load, 0)
			s.episode(web, 30, 60, scaled(reports.ScaledUp, peak))
			s.episode(web, 400, 410, scaled(reports.ScaledDown, peak, s.change("calm", Load, 100)))
		}},
		{name: "a write of the autoscaler does not end a load's reaction", want: "more=50(0) peak=70(20)", log: func(s *script) {
			peak := s.change("peak", Load, 0)
			s.episode(web, 15, 20, scaled(reports.ScaledUp, peak))
			s.episode(web, 60, 70, scaled(reports.ScaledUp, peak, s.change("more", Write, 20)))
		}},
		{name: "any load within the window may be why it scales down", want: "calm=310(0) tune=110(0)", log: func(s *script) {
			s.episode(web, 300, 310, scaled(reports.ScaledDown, s.change("calm", Load, 0), s.change("tune", Write, 200)))
		}},
		{name: "an autoscaler may undo a step", want: "more=310(5) up=410(6)", log: func(s *script) {
			up := s.write("up", web, 0, 6).Triggers[0].By
			s.episode(web, 400, 410, scaled(reports.ScaledDown, up, s.write("more", web, 100, 105).Triggers[0].By))
		}},
		{name: "a step that changes the size is the last input", want: "base=0 less=35", log: func(s *script) {
			base := s.change("base", Load, 0)
			s.episode(web, 215, 235, scaled(reports.ScaledUp, base, s.write("less", web, 200, 202).Triggers[0].By))
		}},
		{name: "a new image may be the reason long after a load", want: "base=260(0) roll=60(20)", log: func(s *script) {
			base := s.change("base", Load, 0)
			s.write("roll", web, 200, 220)
			s.episode(web, 240, 260, scaled(reports.ScaledUp, base))
		}},
		{name: "requests may have caused a death", want: "up=110(6) users=90(0)", log: func(s *script) {
			s.write("up", web, 0, 6)
			s.change("users", Traffic, 20)
			s.episode(web, 100, 110, fails)
		}},
		{name: "the first arrival that hits an episode has its whole time", want: "arrivals=50", log: func(s *script) {
			s.hit(s.write("arrivals", web, 0, 50), 20, Trigger{Kind: reports.Written, By: s.change("arrivals", Write, 20)})
		}},
		{name: "a short episode does not hide a long one", want: "late=70 long=100 short=90", log: func(s *script) {
			s.write("long", web, 0, 100)
			s.write("short", shop, 10, 20)
			s.change("late", Write, 30)
		}},
		{name: "a new node may be for either of two steps", want: "a=90(60) b=85(55)", log: func(s *script) {
			s.write("a", web, 0, 60).Topics = Nodes
			s.write("b", shop, 5, 60).Topics = Nodes
			s.episode(node, 50, 90, Trigger{Kind: reports.Controlled, Node: node}).Topics = Nodes
		}},
		{name: "an autoscaler lacks metrics after a roll-out", want: "note=0 roll=70", log: func(s *script) {
			s.write("roll", web, 0, 20)
			s.change("note", Write, 30)
			s.episode(reports.Ref{Kind: "HorizontalPodAutoscaler"}, 40, 70, Trigger{Kind: reports.Updated, Owner: web})
		}},
		{name: "an autoscaler holds a change back", want: "calm=0+ old=0 other=0", log: func(s *script) {
			s.Scaling = []Scaling{{web, scaled(reports.ScaledDown, s.change("old", Load, 0), s.change("calm", Load, 800)).Candidates}}
			s.change("other", Load, 850)
		}},
		{name: "an autoscaler may react again", end: Ending{TimedOut: true}, want: "peak=30+ slow=0", log: func(s *script) {
			s.fault("slow", 0, open, node)
			s.episode(web, 960, 980, scaled(reports.ScaledUp, s.change("peak", Load, 950)))
		}},
		{name: "requests have only what they cause", want: "up=30 users=0", log: func(s *script) {
			s.write("up", web, 0, 30)
			s.change("users", Traffic, 5)
		}},
		{name: "a harmless fault just after a partition", want: "cut=190(0) slow=185(0)", log: func(s *script) {
			s.fault("cut", 0, open, node)
			s.fault("slow", 5, open, wholeCluster)
			s.episode(web, 50, 190, fails)
		}},
		{name: "a harmless fault long before a partition", want: "cut=190 slow=0", log: func(s *script) {
			s.fault("slow", 0, open, pod)
			s.fault("cut", 600, open, node)
			s.episode(web, 650, 790, fails)
		}},
		{name: "a fault that was harmless for long does not excuse a later step", want: "policy=20(0) slow=320(0)", log: func(s *script) {
			s.fault("slow", 0, open, wholeCluster)
			s.change("policy", Write, 300)
			s.episode(web, 310, 320, fails)
		}},
		{name: "a repair after the recovery has its own time", want: "crash=350 crash-repair=4", log: func(s *script) {
			s.fault("crash", 0, 600, node)
			s.episode(web, 0, 350, crashes)
			s.episode(node, 600, 604, Trigger{Kind: reports.Switched, Node: node})
		}},
		{name: "a changed node explains what a controller does there", want: "gone=70 note=0 up=6", log: func(s *script) {
			s.write("up", web, 0, 6)
			s.change("gone", Write, 100, node)
			s.change("note", Write, 101)
			s.episode(web, 150, 170, Trigger{Kind: reports.Controlled, Pod: pod, Node: node})
		}},
		{name: "an unneeded node is no step's", want: "shrink=3", log: func(s *script) {
			s.write("shrink", web, 0, 3)
			s.episode(web, 600, 610, Trigger{Kind: reports.NodeUnneeded, Node: node})
			s.stops(600, 630)
		}},
		{name: "a victim of preemption is the preemptor's", want: "up=6 urgent=130", log: func(s *script) {
			s.write("up", web, 0, 6)
			s.write("urgent", shop, 60, 85)
			s.episode(web, 61, 190, Trigger{Kind: reports.Controlled})
		}},
		{name: "a claim follows only workloads with claims", want: "db=40 up=10", log: func(s *script) {
			s.write("up", web, 0, 10)
			s.write("db", shop, 5, 20).Topics = Storage
			s.episode(claim, 6, 45, Trigger{Kind: reports.Controlled}).Topics = Storage
		}},
		{name: "the next pod of a Job is the Job's", want: "job=125 note=0", log: func(s *script) {
			s.write("job", web, 0, 5)
			s.change("note", Write, 10)
			s.episode(web, 120, 125, Trigger{Kind: reports.Succeeded})
		}},
		{name: "a container dies after the only step", want: "up=110", log: func(s *script) {
			s.write("up", web, 0, 6)
			s.episode(web, 100, 110, fails)
		}},
		{name: "a container dies after an unrelated step", want: "before=0 note=60(0) up=109(5)", log: func(s *script) {
			s.change("before", Write, 0)
			s.write("up", web, 1, 6)
			s.change("note", Write, 50)
			s.episode(web, 100, 110, fails)
		}},
		{name: "an open episode gives a lower bound", want: "first=6 huge=990+", log: func(s *script) {
			s.write("first", web, 0, 6)
			s.write("huge", shop, 10, open)
		}},
		{name: "a run ends before a repair shows", end: Ending{IsEarly: true}, want: "crash=350 crash-repair=0+", log: func(s *script) {
			s.fault("crash", 0, runEnd, node)
			s.episode(web, 0, 350, crashes)
		}},
		{name: "a run ends while a fault is harmless", end: Ending{IsEarly: true}, want: "slow=0+", log: func(s *script) {
			s.fault("slow", 0, open, node)
		}},
		{name: "a harmless fault", want: "slow=0 slow-repair=0", log: func(s *script) { s.fault("slow", 0, 20, node) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			var s script
			c.log(&s)
			if got := describe(s.compute(c.end), &s.Log); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestAScopeLeavesOutOtherWorkloadsAndPods(t *testing.T) {
	var s script
	s.write("huge", shop, 0, open)
	s.write("roll", web, 10, 50).Parts = []Part{
		{map[string]string{"track": "old"}, s.end(30)}, {map[string]string{"track": "new"}, s.end(50)},
	}
	all := s.compute(Ending{})
	isOld := func(_ reports.Ref, labels map[string]string) bool { return labels["track"] == "old" }
	for want, f := range map[string]*Figures{
		"huge=1000+ roll=990+": all,
		"huge=0 roll=40":       all.Within(Scope{Name: "web", Covers: func(reports.Ref, map[string]string) bool { return true }}),
		"huge=0 roll=20":       all.Within(Scope{Covers: isOld, ReadsLabels: true}),
	} {
		if got := describe(f, &s.Log); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTimesKeepWhatIsCertainAndWhatIsOpen(t *testing.T) {
	long := &Time{Interval: sim.Interval{From: seconds(10), To: seconds(110)}, Certain: 5 * time.Second}
	short := &Time{Interval: sim.Interval{To: seconds(50)}, Certain: 50 * time.Second, AtLeast: true, CertainAtLeast: true}
	for _, got := range []*Time{Longer(long, short), Longer(short, long)} {
		if got.Seconds() != 100 || got.Certain != short.Certain || !got.AtLeast || !got.CertainAtLeast {
			t.Errorf("the longer time is %+v", got)
		}
	}
	if got := short.Since(seconds(30)); got.Seconds() != 20 || got.Certain != 20*time.Second {
		t.Errorf("the rest is %+v", got)
	}
}

func TestATimeNamesItsLastEpisode(t *testing.T) {
	var s script
	e := s.write("roll", web, 0, 360)
	s.hit(e, 5, Trigger{Kind: reports.Edited, By: s.change("note", Write, 5)})
	s.fault("crash", 10, 20, node)
	s.hit(e, 10, crashes)
	s.change("late", Write, 400)
	s.episode(shop, 500, 510, Trigger{Kind: reports.Updated})
	f := s.compute(Ending{})
	last := func(f *Figures) *reports.Episode {
		return f.LastEpisode(f.After(s.Changes[0]), 0, func(step string) bool { return step == "roll" })
	}
	ofWeb := last(f.Within(Scope{Covers: func(w reports.Ref, _ map[string]string) bool { return w == web }}))
	if ofWeb.Subject != web || *ofWeb.To != 360 || !slices.Equal(ofWeb.ProlongedBy, []string{"crash"}) || ofWeb.IsUncertain() {
		t.Errorf("for web, the last episode is %+v", ofWeb)
	}
	if got := last(f); got.Subject != shop || !slices.Equal(got.Candidates, []string{"roll", "note", "crash", "late"}) {
		t.Errorf("the last episode is %+v", got)
	}
}

// BenchmarkSteps has a workload, an episode and a scoped measure for each step.
func BenchmarkSteps(b *testing.B) {
	for _, n := range []int{1000, 10000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var s script
			for i := range n {
				s.calls = 0
				s.write(fmt.Sprint(i), reports.Ref{Kind: web.Kind, Name: fmt.Sprint(i)}, i, i+20)
			}
			for b.Loop() {
				f := Compute(&s.Log, Ending{At: seconds(2 * n)})
				for _, c := range s.Changes {
					f.After(c)
					f.Within(Scope{Name: c.Step, Covers: func(reports.Ref, map[string]string) bool { return true }}).After(c)
				}
			}
		})
	}
}
