package fault

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// Delay is added to every packet. It is uniformly distributed between latency-jitter and latency+jitter.
type Delay struct {
	Latency     format.Duration `json:"latency"`
	Jitter      format.Duration `json:"jitter,omitempty"`
	Correlation string          `json:"correlation,omitempty"`
	Reorder     *Reorder        `json:"reorder,omitempty"`
}

// Reorder is the percentage of packets that are not delayed and thus overtake others. Only each packet after a number of
// others, the gap, can be one of them.
type Reorder struct {
	Reorder     string `json:"reorder"`
	Correlation string `json:"correlation,omitempty"`
	Gap         int    `json:"gap,omitempty" jsonschema:"minimum=0,maximum=1000000"`
}

// Share is the percentage of affected packets. The field that is named like the action holds it.
type Share struct {
	Loss        string `json:"loss,omitempty"`
	Duplicate   string `json:"duplicate,omitempty"`
	Corrupt     string `json:"corrupt,omitempty"`
	Correlation string `json:"correlation,omitempty"`
}

// Bandwidth is that of tc's token bucket filter.
type Bandwidth struct {
	Rate string `json:"rate"`
	// Limit is how many bytes can wait, and Buffer how many can be sent at once after a pause.
	Limit    int `json:"limit" jsonschema:"minimum=1,maximum=4294967295"`
	Buffer   int `json:"buffer" jsonschema:"minimum=1,maximum=4294967295"`
	PeakRate int `json:"peakrate,omitempty" jsonschema:"minimum=0"`
	MinBurst int `json:"minburst,omitempty" jsonschema:"minimum=0,maximum=4294967295"`
}

// Rate is netem's own limit of the bandwidth.
type Rate struct {
	Rate string `json:"rate"`
}

// parseEffect validates the fields that say what happens to packets. As in Chaos Mesh, the action only says whether they are dropped, pass
// a token bucket, or pass netem, which applies all of its fields that are given (mergeNetem in controllers/podnetworkchaos).
func (n *NetworkChaos) parseEffect(d *document) error {
	given := 0
	for _, part := range []struct {
		field string
		given bool
		parse func(*document) error
	}{
		{"delay", n.Delay != nil, n.parseDelay}, {"loss", n.Loss != nil, n.parseLoss}, {"duplicate", n.Duplicate != nil, n.parseDuplicate},
		{"corrupt", n.Corrupt != nil, n.parseCorrupt}, {"bandwidth", n.Bandwidth != nil, n.parseBandwidth}, {"rate", n.Rate != nil, n.parseRate},
	} {
		switch {
		case !part.given:
		case n.Action == "partition" || (n.Action == "bandwidth") != (part.field == "bandwidth"):
			d.ignored("spec."+part.field, "with action %s", n.Action)
		default:
			given++
			if err := part.parse(d); err != nil {
				return err
			}
		}
	}
	e := &n.effect
	switch {
	case n.Action == "partition":
	case given == 0 && n.Action == "netem":
		return d.fail("spec.action", "netem requires one or more of the fields delay, loss, duplicate, corrupt and rate")
	case given == 0:
		return d.fail("spec.action", "action %s requires the field spec.%s", n.Action, n.Action)
	case e.Extra == nil && e.LossPPM+e.DuplicatePPM+e.CorruptPPM == 0 && e.BytesPerSecond == 0:
		return d.fail("spec.action", "%s changes nothing: want a latency or percentage above 0", n.Action)
	}
	return nil
}

func (n *NetworkChaos) parseDelay(d *document) (err error) {
	if n.Delay.Latency == 0 && n.Delay.Jitter == 0 {
		return nil
	}
	n.effect.Extra = n.Delay.distribution()
	if r := n.Delay.Reorder; r != nil {
		if n.effect.AheadPPM, n.effect.Correlation.AheadPPM, err = d.percentages("spec.delay", r.Reorder, r.Correlation); err != nil {
			return err
		}
		n.effect.AheadGap = r.Gap
	}
	n.effect.Correlation.DelayPPM, err = d.correlation("spec.delay", n.Delay.Correlation)
	return err
}

// distribution is uniform, like that of netem without a distribution table.
func (l *Delay) distribution() sim.Distribution {
	latency, jitter := time.Duration(l.Latency), time.Duration(l.Jitter)
	if jitter == 0 {
		return sim.Fixed(latency)
	}
	return sim.Uniform(max(latency-jitter, 0), latency+jitter)
}

func (n *NetworkChaos) parseLoss(d *document) (err error) {
	n.effect.LossPPM, n.effect.Correlation.LossPPM, err = d.percentages("spec.loss", n.Loss.Loss, n.Loss.Correlation)
	return err
}

func (n *NetworkChaos) parseDuplicate(d *document) (err error) {
	n.effect.DuplicatePPM, n.effect.Correlation.DuplicatePPM, err = d.percentages("spec.duplicate", n.Duplicate.Duplicate, n.Duplicate.Correlation)
	return err
}

func (n *NetworkChaos) parseCorrupt(d *document) (err error) {
	n.effect.CorruptPPM, n.effect.Correlation.CorruptPPM, err = d.percentages("spec.corrupt", n.Corrupt.Corrupt, n.Corrupt.Correlation)
	return err
}

func (n *NetworkChaos) parseBandwidth(d *document) error {
	b := n.Bandwidth
	rate, err := d.rate("spec.bandwidth", b.Rate)
	if err != nil {
		return err
	}
	if b.PeakRate > 0 && b.MinBurst < b.Buffer {
		return d.fail("spec.bandwidth", "peakrate %d has an effect if minburst is below buffer, which is not simulated: want minburst %d, or no peakrate", b.PeakRate, b.Buffer)
	}
	n.effect.BytesPerSecond, n.effect.QueueBytes, n.effect.BurstBytes = rate, int64(b.Limit), int64(b.Buffer)
	return nil
}

func (n *NetworkChaos) parseRate(d *document) (err error) {
	n.effect.BytesPerSecond, err = d.rate("spec.rate", n.Rate.Rate)
	return err
}

// rateUnits are tc's units, in bits per second. A unit comes after those that end with it.
var rateUnits = []struct {
	name string
	bits float64
}{{"kbit", 1e3}, {"mbit", 1e6}, {"gbit", 1e9}, {"tbit", 1e12}, {"bit", 1}, {"kbps", 8e3}, {"mbps", 8e6}, {"gbps", 8e9}, {"tbps", 8e12}, {"bps", 8}}

// rate parses a bandwidth such as 1mbps, and returns it in bytes per second.
func (d *document) rate(field, text string) (int64, error) {
	for _, u := range rateUnits {
		number, ok := strings.CutSuffix(strings.ToLower(strings.TrimSpace(text)), u.name)
		if !ok {
			continue
		}
		n, err := strconv.ParseUint(strings.TrimSpace(number), 10, 32)
		if bytes := float64(n) * u.bits / 8; err == nil && bytes >= 1 {
			return int64(min(bytes, 1e12)), nil // Nothing is faster than a terabyte per second.
		}
		break
	}
	return 0, d.fail(field, "%q is not a rate: want a number with bit, kbit, mbit, gbit or tbit, or in bytes with bps, kbps, mbps, gbps or tbps", text)
}

// percentages parses a percentage and its correlation, which Chaos Mesh writes as strings, into parts per million.
func (d *document) percentages(field, text, correlation string) (ppm, correlationPPM uint32, err error) {
	if ppm, err = d.percentage(field, text); err != nil {
		return 0, 0, err
	}
	correlationPPM, err = d.correlation(field, correlation)
	return ppm, correlationPPM, err
}

func (d *document) percentage(field, text string) (uint32, error) {
	percent, err := strconv.ParseFloat(text, 64)
	if err != nil || !(percent >= 0 && percent <= 100) {
		return 0, d.fail(field, "%q is not a percentage from 0 to 100", text)
	}
	return uint32(math.Round(percent * 10_000)), nil
}

func (d *document) correlation(field, text string) (uint32, error) {
	if text == "" {
		return 0, nil
	}
	return d.percentage(field, text)
}
