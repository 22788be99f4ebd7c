package audit

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

const (
	// headBytes is how much of a file is looked at to find its layout.
	headBytes = 256 << 10
	// maxLineBytes is well above an entry with two bodies of the 3 MiB that an API server accepts.
	maxLineBytes = 64 << 20
	// maxLayers of gzip are unpacked. CloudWatch compresses the records of a subscription, and Firehose may compress them again.
	maxLayers = 2
)

// fileReader finds the entries in one file of a log, whatever is wrapped around them.
type fileReader struct {
	ctx context.Context
	log *Log
	// file is an index of the log's files. line is 0 unless the file is read by lines.
	file, line int
	// entries counts those that could be read. damaged counts the others, of which the first is on the line firstDamaged.
	entries, damaged, firstDamaged int
	// untimed counts the damaged entries whose time cannot be read, of which the first is on the line firstUntimed.
	untimed, firstUntimed int
	// failure ends the reading of the whole log.
	failure error
}

// read returns io.ErrUnexpectedEOF for a file that is cut off. What it has found until then counts.
func (f *fileReader) read() error {
	file, err := os.Open(f.log.files[f.file])
	if err != nil {
		return err
	}
	defer file.Close()
	in := bufio.NewReader(file)
	for range maxLayers {
		if head, _ := in.Peek(2); string(head) != "\x1f\x8b" { // The next read repeats an error.
			break
		}
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return err
		}
		in = bufio.NewReader(unpacked)
	}
	in = bufio.NewReaderSize(inputs.DecodeText(in), headBytes)
	head, _ := in.Peek(headBytes)
	if isDocument(head) {
		limiter := &valueLimiter{in: in}
		limiter.decoder = newDecoder(limiter)
		return f.values(limiter.decoder)
	}
	return f.lines(in)
}

// isDocument reports whether a file begins with JSON that is spread over lines, or whose line may not fit into memory.
func isDocument(head []byte) bool {
	first, _, isShort := bytes.Cut(bytes.TrimLeft(head, " \t\r\n"), []byte("\n"))
	first = bytes.TrimSpace(first)
	if len(first) == 0 || first[0] != '{' && first[0] != '[' {
		return false
	}
	last := first[len(first)-1]
	return !isShort || last == '{' || last == '[' || first[0] == '[' && last == ','
}

func (f *fileReader) lines(in io.Reader) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxLineBytes)
	lines.Split(linearLines())
	var last error // An unfinished line is damage only if another follows.
	for f.failure == nil && lines.Scan() {
		if last != nil {
			f.damage()
		}
		f.line++
		last = f.text(withoutTime(bytes.TrimSpace(lines.Bytes())))
	}
	if err := lines.Err(); err != nil {
		return err
	}
	if last != nil && !errors.Is(last, io.ErrUnexpectedEOF) {
		f.damage()
		return nil
	}
	return last
}

// linearLines returns bufio.ScanLines without its search of the whole unfinished line after each read, which takes quadratic time.
func linearLines() bufio.SplitFunc {
	searched := 0
	return func(data []byte, atEOF bool) (int, []byte, error) {
		if !atEOF && bytes.IndexByte(data[searched:], '\n') < 0 {
			searched = len(data)
			return 0, nil, nil
		}
		searched = 0
		return bufio.ScanLines(data, atEOF)
	}
}

// valueLimiter is the input of a decoder. It fails if the decoder holds more than maxLineBytes of one value.
type valueLimiter struct {
	in      io.Reader
	decoder *jsontext.Decoder
	read    int64
}

func (l *valueLimiter) Read(p []byte) (int, error) {
	if l.read-l.decoder.InputOffset() > maxLineBytes {
		return 0, bufio.ErrTooLong
	}
	n, err := l.in.Read(p)
	l.read += int64(n)
	return n, err
}

func newDecoder(in io.Reader) *jsontext.Decoder {
	return jsontext.NewDecoder(in, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

func (f *fileReader) damage() {
	if f.damaged++; f.damaged == 1 {
		f.firstDamaged = f.line
	}
}

// withoutTime removes what CloudWatch puts before an entry: the time in its export to S3, and also the stream in aws logs tail.
func withoutTime(line []byte) []byte {
	if before, _, found := bytes.Cut(line, []byte(" {")); found && len(before) >= len(time.DateTime) {
		if _, err := time.Parse(time.DateOnly, string(before[:len(time.DateOnly)])); err == nil {
			return line[len(before)+1:]
		}
	}
	return line
}

// text reads a line or a message. Most are reads or renewals of Leases, of which only the time counts, so those are not decoded.
func (f *fileReader) text(text []byte) error {
	const verb, stageTime = `"verb":"`, `"stageTimestamp":"`
	_, rest, found := bytes.Cut(text, []byte(verb))
	if found && bytes.HasSuffix(rest, []byte("}")) && !bytes.Contains(rest, []byte(verb)) {
		isLease := bytes.Contains(rest, []byte(`"objectRef":{"resource":"leases"`))
		writes := isWriting(string(untilQuote(rest)))
		if isLease || !writes || bytes.Contains(text, []byte(`"stage":"RequestReceived"`)) {
			_, rest, _ = bytes.Cut(rest, []byte(stageTime))
			if at, err := time.Parse(time.RFC3339, string(untilQuote(rest))); err == nil {
				f.count(at, isLease && writes)
				return nil
			}
		}
	}
	return f.values(newDecoder(bytes.NewBuffer(text)))
}

func untilQuote(text []byte) []byte {
	before, _, _ := bytes.Cut(text, []byte(`"`))
	return before
}

func (f *fileReader) count(at time.Time, isRenewal bool) {
	f.entries++
	f.log.times.add(at, isRenewal)
	f.failure = f.ctx.Err()
}

// values reads JSON values until the end of the input. It holds one entry at a time.
func (f *fileReader) values(d *jsontext.Decoder) error {
	for {
		if kind := d.PeekKind(); kind != '{' && kind != '[' {
			if _, err := d.ReadToken(); !errors.Is(err, io.EOF) {
				return errors.Join(errMalformed, err)
			}
			return nil
		}
		if err := f.value(d); err != nil {
			return err
		}
	}
}

func (f *fileReader) value(d *jsontext.Decoder) error {
	kind := d.PeekKind()
	if kind != '{' && kind != '[' {
		return f.message(d)
	}
	var m members
	_, err := d.ReadToken()
	for err == nil && f.failure == nil && d.PeekKind() != '}' && d.PeekKind() != ']' {
		if kind == '[' {
			err = f.value(d)
		} else {
			err = f.member(d, &m)
		}
	}
	if err == nil && f.failure == nil {
		if _, err = d.ReadToken(); err == nil {
			f.add(&m)
		}
	}
	return errors.Join(err, f.failure)
}

// wrappers hold entries, which may be in strings: in an EventList, in CloudWatch's answers, subscriptions and Logs Insights, in Azure's
// diagnostic settings, and in the table AzureDiagnostics.
var wrappers = []string{"items", "events", "logEvents", "message", "@message", "results", "records", "properties", "log", "log_s"}

// message reads a value that is no object or array. A string may have an entry in it.
func (f *fileReader) message(d *jsontext.Decoder) error {
	value, err := d.ReadValue()
	f.quoted(value)
	return err
}

// quoted reads the entry in a JSON string, if it has one.
func (f *fileReader) quoted(value []byte) {
	if text := bytes.TrimSpace(unquote(value)); bytes.HasPrefix(text, []byte("{")) && f.text(text) != nil {
		f.damage() // Other components' messages are plain text.
	}
}

func (f *fileReader) member(d *jsontext.Decoder, m *members) error {
	token, err := d.ReadToken()
	if err != nil {
		return err
	}
	name := token.String()
	place := m.named(name)
	switch {
	case slices.Contains(wrappers, name):
		return f.value(d)
	case place == nil:
		return d.SkipValue()
	}
	value, err := d.ReadValue()
	*place = bytes.Clone(value)
	return err
}

func (f *fileReader) add(m *members) {
	if string(m.field) == `"@message"` {
		f.quoted(m.value)
		return
	}
	e, cluster, err := m.entry()
	if known := f.log.cluster; known == "" {
		f.log.cluster = cluster
	} else if cluster != "" && !strings.EqualFold(cluster, known) {
		f.failure = f.errorf("the log has entries of the clusters %.200q and %.200q: export those of one", known, cluster)
		return
	}
	if err != nil {
		f.damage()
	}
	if errors.Is(err, errTime) {
		f.untimed, f.firstUntimed = f.untimed+1, cmp.Or(f.firstUntimed, f.line)
	}
	if err != nil || e == nil {
		return
	}
	e.File, e.Line = f.file, f.line
	f.count(e.At, e.Ref.Resource == "leases" && isWriting(e.Verb))
	if f.failure == nil && e.isKept() && e.reduce() {
		f.log.writes++
		f.failure = f.log.sorter.add(e)
	}
}

func (f *fileReader) errorf(text string, args ...any) error {
	return &format.Error{File: f.log.files[f.file], Line: f.line, What: fmt.Sprintf(text, args...)}
}

// explain turns an error of read into one that quotes nothing of the file.
func (f *fileReader) explain(err error) error {
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return f.errorf("the JSON is malformed after %d bytes, so the rest cannot be read", syntax.ByteOffset)
	}
	if path, ok := errors.AsType[*os.PathError](err); ok {
		return f.errorf("%v", path.Err)
	}
	switch {
	case errors.Is(err, bufio.ErrTooLong):
		return f.errorf("the next line or value is longer than %d MiB", maxLineBytes>>20)
	case errors.Is(err, errMalformed):
		return f.errorf("the file is damaged, so the rest cannot be read")
	}
	return f.errorf("the compressed file is damaged: %v", err)
}
