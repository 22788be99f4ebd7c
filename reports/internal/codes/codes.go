// Package codes is the table of all codes of findings and notes, with their levels, topics and meanings. The manual's page codes.md is
// generated from it. `make lint` reports a code that has no row, and the tests of this package report a row that no code uses.
//
// The rows contain only constants, so the table costs nothing when the program starts.
package codes

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Row describes a code. A row with only a code and a meaning is that of a remark with the level Warning.
type Row struct {
	// Code is a literal, because cmd/fauxlint reads it from the source. A released code never changes.
	Code  string
	Kind  Kind
	Level Level
	Class Class
	Topic Topic
	// Meaning is Markdown for a cell of the manual's table.
	Meaning string
}

var markup = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("[`[]|\\]\\([^)]*\\)") })

// Sentence returns the first sentence of the meaning as plain text.
func (r Row) Sentence() string {
	first, _, _ := strings.Cut(r.Meaning, ". ")
	return markup().ReplaceAllString(first, "")
}

// Kind says what has a code.
type Kind int

// Values of Kind.
const (
	Note Kind = iota
	// Finding is the kind of a code that findings have. Notes can have it too, for example if the user accepts the problem.
	Finding
	// Other is the kind of a code in another place of a result, such as an event of a trend.
	Other
)

// Level says when the notes with a code are shown. reports.Level describes the values.
type Level int

// Values of Level. Warning is the zero value, so that no note is hidden by mistake.
const (
	Warning Level = iota
	Advice
	Detail
)

// Class is the default class of the notes with a code. reports.NoteClass describes the values.
type Class int

// Values of Class. Remark is the zero value, so that no note is shortened or fails a drill by mistake.
const (
	Remark Class = iota
	Assumption
	Defect
)

// Topic is equal for warnings that describe one gap, and are printed together. Its value is one of their codes.
type Topic string

// Values of Topic.
const (
	StandIn  Topic = "twin-custom-objects" // what stands in for parts of a real cluster
	Unjudged Topic = "twin-broken"         // what the verdict leaves out, so that even a success depends on it
)

// subject is a section of the manual's page.
type subject struct {
	title string
	rows  []Row
}

var table = []subject{
	{title: "runs", rows: runs},
	{title: "commands", rows: commands},
	{title: "bugs of Fauxkube or of a plugin", rows: bugs},
	{title: "objects", rows: objects},
	{title: "assumptions", rows: assumptions},
	{title: "admission and permissions", rows: admission},
	{title: "autoscaling", rows: autoscaling},
	{title: "faults and loads", rows: faults},
	{title: "requests and outages", rows: requests},
	{title: "real controllers", rows: controllers},
	{title: "manifests and charts", rows: manifests},
	{title: "versions and settings", rows: settings},
	{title: "dumps and twins", rows: twins},
	{title: "drills", rows: drills},
	{title: "rules that need no run", rows: lint},
	{title: "hunts", rows: hunts},
	{title: "fit", rows: fit},
	{title: "comparisons and tables of jobs", rows: comparisons},
	{title: "tune", rows: tune},
	{title: "baselines, sweeps and trends", rows: baselines},
	{title: "benchmarks", rows: benchmarks},
}

// Find returns the row of a code. For an unknown code it returns the zero Row, which is that of a warning without a topic.
func Find(code string) Row {
	row, _ := locate(code)
	return row
}

// NeedsNoRun reports whether a code is that of an exact rule.
func NeedsNoRun(code string) bool {
	return slices.ContainsFunc(lint, func(r Row) bool { return r.Code == code })
}

// Position returns the number of rows before that of a code. Of two defects, the one with the earlier row is the worse.
func Position(code string) int {
	_, position := locate(code)
	return position
}

func locate(code string) (row Row, position int) {
	for _, s := range table {
		for i := range s.rows {
			if s.rows[i].Code == code {
				return s.rows[i], position + i
			}
		}
		position += len(s.rows)
	}
	return Row{}, position
}

// All returns the rows of all subjects.
func All() (rows []Row) {
	for _, s := range table {
		rows = append(rows, s.rows...)
	}
	return rows
}
