package fault

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// option is an option of a stressor's program, with its value.
type option struct{ name, value string }

// options splits the options of a stressor as Chaos Mesh does: at all blanks, regardless of the entries of the list. All options that are
// simulated have a value.
func options(list []string) (all []option) {
	words := strings.Fields(strings.Join(list, " "))
	for len(words) > 0 {
		name, value, joined := strings.Cut(words[0], "=")
		if words = words[1:]; !joined && len(words) > 0 && !strings.HasPrefix(words[0], "--") {
			value, words = words[0], words[1:]
		}
		all = append(all, option{name, value})
	}
	return all
}

func (o option) String() string { return strings.TrimSpace(o.name + " " + o.value) }

// parseCPU also understands the options of stress-ng that repeat the fields or limit the time.
func (c *StressChaos) parseCPU(d *document, cpu *CPUStressor) error {
	workers, load := cpu.Workers, 100
	if cpu.Load != nil {
		load = *cpu.Load
	}
	if load < 0 || load > 100 {
		return d.fail("spec.stressors", "cpu.load: %d is not a percentage from 0 to 100", load)
	}
	for _, o := range options(cpu.Options) {
		n, err := strconv.Atoi(o.value)
		timeout, timeoutErr := time.ParseDuration(o.value)
		if err == nil && n > 0 && n <= math.MaxInt32 {
			timeout, timeoutErr = time.Duration(n)*time.Second, nil
		}
		switch {
		case (o.name == "--cpu" || o.name == "-c") && n > 0 && n <= 8192:
			workers = n
		case (o.name == "--cpu-load" || o.name == "-l") && err == nil && n >= 0 && n <= 100:
			load = n
		case (o.name == "--timeout" || o.name == "-t") && timeoutErr == nil && timeout >= time.Second && timeout <= math.MaxInt32*time.Second:
			c.timeout = timeout
		case o.name == "--cpu-method" && o.value != "": // All methods use the same CPU time.
		default:
			return d.fail("spec.stressors", "cpu.options: %s is not simulated: want --cpu N, --cpu-load PERCENT, --cpu-method NAME or --timeout SECONDS", o)
		}
	}
	if cpu.Workers == 0 && workers > 0 {
		d.note(codeDiffers, "spec.stressors.cpu", "Chaos Mesh starts no CPU stressor if workers is 0, regardless of its options")
	}
	c.cpuMilli = int64(workers) * int64(load) * 10
	return nil
}

// parseMemory understands the options of Chaos Mesh's memStress. Its workers share the size.
func (c *StressChaos) parseMemory(d *document, m *MemoryStressor) error {
	size := m.Size
	if lower := strings.ToLower(size); strings.HasSuffix(lower, "i") {
		return d.fail("spec.stressors", "memory.size: Chaos Mesh rejects %q: want %sB", size, size)
	}
	if strings.Contains(size, " ") {
		d.note(codeDiffers, "spec.stressors.memory.size", "Chaos Mesh would read %q up to the blank, as bytes: remove the blank", size)
	}
	for _, o := range options(m.Options) {
		n, _ := strconv.Atoi(o.value)
		growth, err := time.ParseDuration(o.value)
		switch name := strings.TrimPrefix(o.name, "-"); {
		case (name == "time" || name == "-time") && err == nil && growth >= 0 && growth <= time.Duration(format.MaxDuration):
			c.growth = growth
		case (name == "size" || name == "-size") && o.value != "":
			size = o.value
		case (name == "workers" || name == "-workers") && n > 0:
		default:
			return d.fail("spec.stressors", "memory.options: %s is not simulated: want --time DURATION, --size SIZE or --workers N", o)
		}
	}
	var ok bool
	if c.memory, c.memoryPercent, ok = parseSize(size); !ok {
		return d.fail("spec.stressors", "memory.size: %q is not a size: want 256MB, 1GiB or 50%%", size)
	}
	if c.memory+c.memoryPercent > 0 {
		return nil
	}
	const why = "a memory stressor without a size above 0 fills no memory, as in Chaos Mesh"
	if c.cpuMilli == 0 {
		d.inert = why
	}
	d.note(codeWeakened, "spec.stressors.memory.size", "%s; 100%% fills all of the node's", why)
	return nil
}

// parseSize parses a percentage, or a number of bytes as memStress does: k, M, G, T and P are powers of 1000, or with an i of 1024, in
// either case and with or without a B. No size is 0.
func parseSize(text string) (bytes, percent int64, ok bool) {
	if text == "" {
		return 0, 0, true
	}
	if number, is := strings.CutSuffix(text, "%"); is {
		n, err := strconv.ParseUint(number, 10, 8)
		return 0, int64(n), err == nil && n <= 100
	}
	number, base := strings.TrimSuffix(strings.ToLower(text), "b"), 1000.0
	number, binary := strings.CutSuffix(number, "i")
	if binary {
		base = 1024
	}
	power := 0
	if number != "" {
		power = strings.IndexByte("kmgtp", number[len(number)-1]) + 1
	}
	if power > 0 {
		number = number[:len(number)-1]
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	n *= math.Pow(base, float64(power))
	if err != nil || !(n >= 0 && n < 1e17) || binary && power == 0 {
		return 0, 0, false
	}
	return int64(n), 0, true
}
