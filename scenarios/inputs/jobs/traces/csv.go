package traces

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/workloads/inputs/sheet"
)

func readCSV(b *builder, in io.Reader, firstLine string, given *Mapping, order dateOrder) error {
	if given == nil && alibabaTask.MatchString(firstLine) {
		given = &alibabaTasks
	}
	r, err := openCSV(in, firstLine, cmp.Or(given, &Mapping{format: plainFormat}))
	if err != nil {
		return err
	}
	r.calendar.order = cmp.Or(r.calendar.order, order)
	b.table.Format = r.mapping.format
	b.assume(r.mapping.assumption)
	switch r.mapping.format {
	case sacctFormat:
		r.AllowBareQuotes()
	case plainFormat:
		if unused := slices.DeleteFunc(slices.Clone(r.Columns), func(name string) bool { return name == "" || r.mapping.uses(name) }); len(unused) > 0 {
			b.assume("these columns are ignored: " + strings.Join(unused, ", "))
		}
	}
	for {
		if err := r.Next(); errors.Is(err, io.EOF) {
			if r.unknown > 0 {
				b.assume(fmt.Sprintf("unknown requests count as 0: %s, first %s", units.Count(r.unknown, "cell"), r.firstUnknown))
			}
			return cmp.Or(refuseSerialDates(r, b.table.Jobs), r.refuseCompactDates())
		} else if err != nil {
			return err
		}
		if err := r.addTo(b); err != nil {
			return fmt.Errorf("line %d: %w", r.Line(), err)
		}
	}
}

// openCSV finds the header, and the mapping for it.
func openCSV(in io.Reader, firstLine string, given *Mapping) (r *row, err error) {
	r = &row{calendar: calendar{order: given.dates}}
	check := func(header sheet.Columns) error {
		r.mapping = mappingFor(header, given)
		return r.mapping.check(header)
	}
	if slices.ContainsFunc(given.header, func(name string) bool { return !strings.Contains(strings.ToLower(firstLine), name) }) {
		r.Sheet, err = sheet.WithoutHeader(in, given.header)
		return r, errors.Join(err, check(given.header))
	}
	r.Sheet, err = sheet.Open(in, func(header sheet.Columns) bool { return check(header) == nil })
	if nearest := new(sheet.HeaderError); errors.As(err, &nearest) {
		advice := "name the columns with --columns FILE; see fauxkube help jobs-reference"
		if isSacct(strings.Fields(strings.Join(nearest.Columns, " "))) {
			advice = "write the file with " + sacctCommand
		}
		return nil, fmt.Errorf("line %d: %w in the header %.200q: %s", nearest.Line, check(nearest.Columns), strings.Join(nearest.Columns, ", "), advice)
	}
	return r, err
}

// refuseSerialDates refuses submit times that look like a spreadsheet's days since 1900: with fractions, and from 1995 to 2050.
func refuseSerialDates(r *row, all []jobs.Job) error {
	c := r.mapping.columns[submit]
	if c.unit != 0 || slices.ContainsFunc(all, func(j jobs.Job) bool { return j.Submit < 34700*time.Second || j.Submit > 54800*time.Second }) ||
		!slices.ContainsFunc(all, func(j jobs.Job) bool { return j.Submit%time.Second != 0 }) {
		return nil
	}
	return fmt.Errorf("%s: %g may be seconds, or a spreadsheet's date in days: call the column submit_seconds or submit_days, or give its unit with --columns",
		c.name, all[0].Submit.Seconds())
}

// refuseCompactDates refuses a column of times without a unit in which every value reads as a date, such as 20240131.
func (r *row) refuseCompactDates() error {
	for _, f := range []field{submit, start, end} {
		if c := r.mapping.columns[f]; c.unit == 0 && r.numbered[f] && !r.undated[f] {
			return fmt.Errorf("%s: the values may be seconds, or dates such as 20240131: write 2024-01-31, or give the unit with --columns", c.name)
		}
	}
	return nil
}

// row reads the current row of a table.
type row struct {
	*sheet.Sheet
	mapping  *Mapping
	calendar calendar
	// dated and numbered say which kinds of time each field has had.
	dated, numbered [fieldCount]bool
	// undated says that a field has had a number that is no date such as 20240131.
	undated [fieldCount]bool
	// unknown counts the requests with a text such as n/a.
	unknown      int
	firstUnknown string
	// err is the first error.
	err error
}

func (r *row) addTo(b *builder) error {
	j := jobs.Job{Name: r.text(jobName), Queue: r.text(queue)}
	if reason := r.times(&j); reason != "" || r.err != nil {
		b.leaveOut(reason, r.Line())
		return r.err
	}
	var listed demand
	var count float64
	if r.mapping.format == sacctFormat {
		listed, count = sacctResources(r, b)
	}
	if j.Members = int32(count); j.Members == 0 {
		j.Members = r.whole(members, 1, 0, maxMembers)
	}
	each := func(f field, listed, most float64) float64 {
		if listed == 0 {
			if text := r.text(f); text != "" && isMissing(text) {
				if r.unknown++; r.unknown == 1 {
					r.firstUnknown = fmt.Sprintf("%q for %s in line %d", text, r.mapping.columns[f].name, r.Line())
				}
			}
			if listed = r.amount(f, most); !r.mapping.columns[f].total {
				return listed
			}
		}
		return listed / float64(max(1, j.Members))
	}
	d := demand{each(cpus, listed.cpus, maxCount), each(memory, listed.memory, maxBytes), each(gpus, listed.gpus, maxCount)}
	j.Each.GPUMilli, j.Each.GPUModels = int32(math.Round(r.amount(gpuShare, 1)*1000)), r.text(gpuModels)
	j.Priority = r.whole(priority, 0, -1e9, 1e9) // Kubernetes keeps higher priorities for itself.
	j.Recovery, j.Slowdown = r.recovery(), r.slowdown()
	if r.err != nil {
		return r.err
	}
	return b.add(j, d, r.Line())
}

// times sets a job's times, or says why the row is no job.
func (r *row) times(j *jobs.Job) (reason string) {
	if r.mapping.format == sacctFormat {
		if reason = sacctReason(r); reason != "" {
			return reason
		}
	}
	switch given := r.mapping.has(duration); {
	case isMissing(r.text(submit)):
		return noSubmit
	case given && isMissing(r.text(duration)):
		return noDuration
	case given:
		j.Duration = seconds(r.amount(duration, maxSeconds))
	case isMissing(r.text(start)):
		return neverRan
	case isMissing(r.text(end)):
		return notEnded
	default:
		if j.Duration = r.instant(end) - r.instant(start); j.Duration < 0 {
			return backwards
		} else if j.Duration > maxSeconds*time.Second {
			r.fail(r.mapping.columns[end].name, fmt.Errorf("%q is more than ten years after the start, %q", r.text(end), r.text(start)))
		}
	}
	j.Submit, j.Estimate = r.instant(submit), seconds(r.amount(estimate, maxSeconds))
	return ""
}

func (r *row) fail(column string, err error) {
	if r.err == nil && err != nil {
		r.err = fmt.Errorf("%s: %w", column, err)
	}
}

func (r *row) text(f field) string {
	if !r.mapping.has(f) {
		return ""
	}
	return r.Text(r.mapping.columns[f].name)
}

func (r *row) numeral(f field) string {
	text, err := r.Numeral(r.mapping.columns[f].name)
	r.fail(r.mapping.columns[f].name, err)
	return text
}

func (r *row) whole(f field, absent int32, least, most float64) int32 {
	if text := r.text(f); isMissing(text) && text != "-1" {
		return absent
	}
	v, err := strconv.ParseFloat(r.numeral(f), 64)
	if err != nil || v != math.Trunc(v) || v < least || v > most {
		r.fail(r.mapping.columns[f].name, fmt.Errorf("want a whole number from %.0f to %.0f, got %q", least, most, r.text(f)))
	}
	return int32(v)
}

// amount returns a value in seconds, bytes, cores or GPUs. It is 0 if the cell is empty.
func (r *row) amount(f field, most float64) float64 {
	if isMissing(r.text(f)) {
		return 0
	}
	c, text := &r.mapping.columns[f], r.numeral(f)
	v, ok := withUnit(text, fields[f].units, cmp.Or(c.unit, 1))
	isSpan := f == duration || f == estimate || f == checkpointInterval || f == checkpointCost || f == restartCost
	if !ok && isSpan {
		v, ok = span(text, r.mapping.format == sacctFormat)
	}
	switch {
	case !ok && isSpan:
		r.fail(c.name, fmt.Errorf("want a duration such as 5400, 1h30m or 01:30:00, got %q", r.text(f)))
	case !ok || v < 0:
		r.fail(c.name, fmt.Errorf("want a number that is not negative, got %q", r.text(f)))
	case v > most:
		r.fail(c.name, fmt.Errorf("%q is too large: if it has another unit, give that with --columns", r.text(f)))
	case f == memory && c.unit == 0 && v > 0 && isNumber(text):
		r.fail(c.name, fmt.Errorf("%s has no unit: write %sGi, or call the column memory_gib, memory_mib or memory_bytes", text, text))
	}
	return v
}

// instant returns a time since 1970, or since the trace's own zero.
func (r *row) instant(f field) time.Duration {
	name, text := r.mapping.columns[f].name, r.text(f)
	if looksLikeDate(text) {
		r.dated[f] = true
	} else {
		r.numbered[f], r.undated[f] = true, r.undated[f] || !isCompactDate(text)
	}
	if r.dated[f] && r.numbered[f] {
		r.fail(name, fmt.Errorf("%q is not written like the times above it: want only dates, or only numbers", text))
	}
	if r.dated[f] {
		at, err := r.calendar.parse(text)
		r.fail(name, err)
		return at
	}
	if !isNumber(text) {
		if v, ok := span(text, false); ok && v >= 0 && v <= maxInstant {
			return seconds(v)
		}
	}
	return seconds(r.amount(f, maxInstant))
}
