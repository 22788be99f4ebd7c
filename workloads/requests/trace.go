package requests

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// ReadTrace reads a course of rates from a CSV file. It sums the rows of the function, application or microservice with a name, or all
// rows if the name is empty, and multiplies them by scale. The header tells the format:
//
//   - Azure Functions 2019, invocations_per_function: HashApp, HashFunction, and a column of invocations for each minute
//   - Alibaba microservices 2021, MSRTQps: timestamp in milliseconds, msname, metric and value
//   - Alibaba microservices 2022, MSRTMCR: timestamp, msname, providerrpc_mcr and http_mcr
//   - seconds and rate
//
// Each rate holds until the next one, and the last one as long as the one before it. The course then falls to 0.
func ReadTrace(in io.Reader, name string, scale float64) (runtime.Course, error) {
	r := csv.NewReader(in)
	header, err := r.Read()
	if err != nil {
		return nil, fmt.Errorf("reading the header: %w", err)
	}
	t := &trace{columns: map[string]int{}, rates: map[time.Duration]float64{}}
	for i, column := range header {
		t.columns[strings.ToLower(strings.TrimSpace(column))] = i
	}
	readRow := t.format()
	if readRow == nil {
		return nil, errors.New("unknown columns: want seconds,rate, or those of Azure Functions 2019 or of Alibaba's microservice call rates")
	}
	for t.row, err = r.Read(); err == nil; t.row, err = r.Read() {
		if name != "" && name != t.text("hashfunction") && name != t.text("hashapp") && name != t.text("msname") {
			continue
		}
		if readRow(); t.err != nil {
			line, _ := r.FieldPos(0)
			return nil, fmt.Errorf("line %d: %w", line, t.err)
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, err
	}
	if len(t.rates) < 2 {
		return nil, fmt.Errorf("has rates of %s at %d times: want at least 2", cmp.Or(name, "requests"), len(t.rates))
	}
	return t.course(scale)
}

type trace struct {
	columns map[string]int
	row     []string
	rates   map[time.Duration]float64
	err     error
}

// format returns the function that reads a row, or nil.
func (t *trace) format() func() {
	switch {
	case t.has("hashfunction", "1"):
		return func() {
			for minute := 1; t.has(strconv.Itoa(minute)); minute++ {
				t.rates[time.Duration(minute)*time.Minute] += t.number(strconv.Itoa(minute)) / 60
			}
		}
	case t.has("timestamp", "msname", "value"):
		return func() {
			if metric := t.text("metric") + t.text("metrics"); metric == "providerRPC_MCR" || metric == "HTTP_MCR" {
				t.rates[t.time("timestamp", time.Millisecond)] += t.number("value")
			}
		}
	case t.has("timestamp", "providerrpc_mcr", "http_mcr"):
		return func() {
			t.rates[t.time("timestamp", time.Millisecond)] += t.number("providerrpc_mcr") + t.number("http_mcr")
		}
	case t.has("seconds", "rate"):
		return func() { t.rates[t.time("seconds", time.Second)] += t.number("rate") }
	}
	return nil
}

func (t *trace) has(columns ...string) bool {
	return !slices.ContainsFunc(columns, func(c string) bool { _, ok := t.columns[c]; return !ok })
}

func (t *trace) text(column string) string {
	if i, ok := t.columns[column]; ok {
		return strings.TrimSpace(t.row[i])
	}
	return ""
}

// number reads a cell. Empty ones are 0.
func (t *trace) number(column string) float64 {
	const most = 4e9 // So many seconds fit into a time.Duration twice.
	x, err := strconv.ParseFloat(cmp.Or(t.text(column), "0"), 64)
	if err != nil || !(x >= 0 && x <= most) {
		t.err = fmt.Errorf("column %s: %q is not a number from 0 to %g", column, t.text(column), most)
		return 0
	}
	return x
}

func (t *trace) time(column string, unit time.Duration) time.Duration {
	return time.Duration(t.number(column) * float64(unit)).Round(time.Millisecond)
}

func (t *trace) course(scale float64) (course runtime.Course, err error) {
	times := slices.Sorted(maps.Keys(t.rates))
	last := len(times) - 1
	times = append(times, 2*times[last]-times[last-1])
	for i, at := range times {
		rate := t.rates[at] * scale
		if rate > MaxRate {
			return nil, fmt.Errorf("has %.0f requests a second after %v: want at most %d", rate, at-times[0], MaxRate)
		}
		if i > 0 {
			course = append(course, runtime.Point{After: at - times[0] - 1, Amount: course[len(course)-1].Amount})
		}
		course = append(course, runtime.Point{After: at - times[0], Amount: int64(math.Round(rate * 1000))})
	}
	return course, nil
}
