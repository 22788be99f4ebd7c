package comparison

import (
	"encoding/json"
	"iter"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/statistics"
)

// JobRow is what became of one job in a run. Times are in seconds since the first job was submitted.
type JobRow struct {
	Name, Queue, State   string
	Members, Preemptions int
	// Finished is true if the job did all its work.
	Finished bool
	// Start and Nodes are those of the last attempt. Nodes is empty if the job never ran.
	Submit, Start, End     float64
	Duration, Waited, Lost float64
	Nodes                  []string
	// Each is what one member requests, and Estimate the duration that schedulers were told.
	Each     Resources
	Estimate float64
	Priority int
	// Earlier has the attempts that a preemption or a failure has cut short, oldest first.
	Earlier []JobAttempt
}

// JobAttempt is a time in which all members of a job had a node.
type JobAttempt struct {
	Start, End float64
	Nodes      []string
}

// Resources are in cores, devices and GiB.
type Resources struct{ CPUs, GPUs, Memory float64 }

func (r *Resources) add(more Resources, times float64) {
	r.CPUs += float64(more.CPUs * times)
	r.GPUs += float64(more.GPUs * times)
	r.Memory += float64(more.Memory * times)
}

// largestShare returns the share of the resource of which least is left.
func (r *Resources) largestShare(of Resources) (share float64) {
	for _, pair := range [][2]float64{{r.CPUs, of.CPUs}, {r.GPUs, of.GPUs}, {r.Memory, of.Memory}} {
		if pair[1] > 0 {
			share = max(share, pair[0]/pair[1])
		}
	}
	return share
}

// JobNode is a node with its allocatable resources.
type JobNode struct {
	Name string
	Has  Resources
}

// Jobs says what became of the jobs of a run.
type Jobs struct {
	// Rows yields every job in the order of the workload. It is not stored, and is nil once the run has been summarised.
	Rows iter.Seq[JobRow] `json:"-"`
	// Nodes has the nodes of the cluster. It is dropped together with Rows.
	Nodes []JobNode `json:"-"`
	// Account computes why the jobs waited. It may be nil, and is dropped together with Rows.
	Account func() *JobAccount `json:"-"`

	summary jobSummary
}

// jobSummary is what documents and journals keep about the jobs of a run. Times are in seconds.
type jobSummary struct {
	Count    int `json:"count"`
	Finished int `json:"finished"`
	// Waiting and Completion have the jobPercentiles of the finished jobs.
	Waiting    []float64  `json:"waiting,omitempty"`
	Completion []float64  `json:"completion,omitempty"`
	Occupancy  *occupancy `json:"occupancy,omitempty"`
	Timeline   *timeline  `json:"timeline,omitempty"`
	// Names and Times have each job with its completion time, or notFinished.
	Names []string  `json:"names,omitempty"`
	Times []float64 `json:"times,omitempty"`
	// Account is nil in the documents of older releases.
	Account *JobAccount `json:"account,omitempty"`
}

const notFinished = -1

// mostStoredJobs is the number of jobs up to which JSON has the time of each.
const mostStoredJobs = 10_000

var jobPercentiles = []float64{0, 5, 10, 15, 20, 25, 30, 35, 40, 45, 50, 55, 60, 65, 70, 75, 80, 85, 90, 95, 98, 99, 100}

// MarshalJSON writes the summary, whose size is limited.
func (j *Jobs) MarshalJSON() ([]byte, error) {
	s := j.summary
	if s.Count > mostStoredJobs {
		s.Names, s.Times = nil, nil
	}
	return json.Marshal(s)
}

// UnmarshalJSON reads what MarshalJSON has written.
func (j *Jobs) UnmarshalJSON(data []byte) error { return json.Unmarshal(data, &j.summary) }

// Summarised returns what reports show, without the rows. Reports need the details, which are the use of nodes and the time of each job,
// only for the first seed.
func (j *Jobs) Summarised(details bool) *Jobs {
	if j == nil || j.Rows == nil {
		return j
	}
	var s jobSummary
	var waiting, completion []float64
	end := 0.0
	for r := range j.Rows {
		s.Count++
		took := float64(notFinished)
		if r.Finished {
			took = thousandths(r.End - r.Submit)
			waiting, completion = append(waiting, thousandths(r.Waited)), append(completion, took)
		}
		if details {
			s.Names, s.Times = append(s.Names, r.Name), append(s.Times, took)
		}
		if r.ran() {
			end = max(end, r.End)
		}
	}
	s.Finished, s.Waiting, s.Completion = len(waiting), percentiles(waiting), percentiles(completion)
	if details && end > 0 && len(j.Nodes) > 0 {
		s.Occupancy = occupancyOf(j, end)
		s.Timeline = timelineOf(j)
	}
	if j.Account != nil {
		s.Account = j.Account().limited()
	}
	return &Jobs{summary: s}
}

func (r *JobRow) ran() bool { return len(r.Nodes) > 0 }

func thousandths(x float64) float64 { return math.Round(x*1000) / 1000 }

// percentiles sorts the values, and returns their jobPercentiles.
func percentiles(values []float64) (all []float64) {
	if len(values) == 0 {
		return nil
	}
	slices.Sort(values)
	for _, p := range jobPercentiles {
		all = append(all, statistics.Percentile(values, p))
	}
	return all
}

// occupancy has the share of a node's scarcest resource that jobs request, as a mean for lanes of neighbouring nodes and equal periods up to End.
type occupancy struct {
	End   float64 `json:"end"`
	Lanes []lane  `json:"lanes"`
}

type lane struct {
	FirstNode string    `json:"first_node"`
	Shares    []float64 `json:"shares"`
}

const mostLanes, periods = 48, 120

func occupancyOf(j *Jobs, end float64) *occupancy {
	held := map[string]*[periods]Resources{}
	for _, node := range j.Nodes {
		held[node.Name] = new([periods]Resources)
	}
	for r := range j.Rows {
		from, to := r.Start*periods/end, min(periods, r.End*periods/end)
		for _, node := range r.Nodes {
			sums := held[node]
			for at := max(0, math.Floor(from)); sums != nil && at < to; at++ {
				sums[int(at)].add(r.Each, min(to, at+1)-max(from, at))
			}
		}
	}
	o := &occupancy{End: end}
	for nodes := range slices.Chunk(j.Nodes, (len(j.Nodes)+mostLanes-1)/mostLanes) {
		shares := make([]float64, periods)
		for at := range shares {
			sum := 0.0
			for _, node := range nodes {
				sum += held[node.Name][at].largestShare(node.Has)
			}
			shares[at] = thousandths(sum / float64(len(nodes)))
		}
		o.Lanes = append(o.Lanes, lane{nodes[0].Name, shares})
	}
	return o
}
