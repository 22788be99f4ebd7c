package format

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"unicode/utf8"

	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// MaxFileBytes is the size limit for scenarios, manifests and configuration files. The largest published manifest bundles
// have about 5 MB.
const MaxFileBytes = 32 << 20

// MaxReportBytes is the size limit for report files, which may hold thousands of reports.
const MaxReportBytes = 512 << 20

// ReadFile reads a text file of at most MaxFileBytes, and decodes it with Text. Errors are *Error.
func ReadFile(file string) ([]byte, error) {
	return inputs.Read(inputs.Key{Kind: inputs.Text, Name: file}, func() ([]byte, error) { return readFile(file) })
}

func readFile(file string) ([]byte, error) {
	opened, err := inputs.Open(file)
	if err != nil {
		return nil, fileError(file, err)
	}
	defer opened.Close()
	data, err := ReadAll(file, opened)
	return Text(data), err
}

// ReadAll reads r to its end, and returns the bytes as they are. It fails after MaxFileBytes, since a pipe may never end, and as
// CheckAliases does. name is the file name for error messages.
func ReadAll(name string, r io.Reader) ([]byte, error) {
	data, err := readAtMost(name, r, MaxFileBytes)
	if err == nil {
		err = CheckAliases(name, Text(data))
	}
	if err != nil {
		return nil, err
	}
	return data, nil
}

// CheckAliases returns an *Error if the aliases of YAML expand a result of Text to more than MaxFileBytes.
func CheckAliases(name string, text []byte) error {
	if !IsText(text) {
		return nil
	}
	if line := stream.Overflow(text, MaxFileBytes); line > 0 {
		what := fmt.Sprintf("larger than %d MiB with its aliases expanded, which is the most that is read", MaxFileBytes>>20)
		return &Error{File: name, Line: line, What: what}
	}
	return nil
}

// ReadReports reads a report file of at most MaxReportBytes, and decodes it with Text.
func ReadReports(name string) ([]byte, error) {
	opened, err := inputs.Open(name)
	if err != nil {
		return nil, fileError(name, err)
	}
	defer opened.Close()
	data, err := readAtMost(name, opened, MaxReportBytes)
	if data = Text(data); err == nil && IsText(data) { // A part is compressed.
		err = CheckText(name, data, 1)
	}
	return data, err
}

func readAtMost(name string, r io.Reader, most int) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, int64(most)+1))
	if err != nil {
		return nil, fileError(name, err)
	}
	if len(data) > most {
		return nil, &Error{File: name, What: fmt.Sprintf("larger than %d MiB, which is the most that is read", most>>20)}
	}
	return data, nil
}

// Text returns the content of a file as inputs.DecodeText does, with a line feed at the end of each line. Blanks at the end of a
// line stay, because they are data in a block scalar. So do invalid bytes: a parser that would accept them calls CheckText.
func Text(data []byte) []byte {
	text := data
	if len(data) > 0 && data[0] >= utf8.RuneSelf { // Nothing else can be a mark, and a copy of a dump would double the memory.
		text, _ = io.ReadAll(inputs.DecodeText(bytes.NewReader(data))) // Neither reader fails.
	}
	if !IsText(text) {
		return data
	}
	if !bytes.Contains(text, []byte("\n")) { // Spreadsheets on macOS end lines so. In other files, a lone carriage return is data.
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	// The first end was converted twice. The last is where cat has joined two files that begin with a mark.
	for _, end := range []string{"\r\r\n", "\r\n", "\n\uFEFF"} {
		if bytes.Contains(text, []byte(end)) {
			text = bytes.ReplaceAll(text, []byte(end), []byte("\n"))
		}
	}
	return text
}

// IsText reports whether data has no NUL byte. Text returns other data as it is, such as a compressed file.
func IsText(data []byte) bool { return bytes.IndexByte(data, 0) < 0 }

// CheckText returns an *Error with the first line of a result of Text that has a NUL byte, or is not UTF-8. first is the number of the
// line on which the text begins.
func CheckText(name string, text []byte, first int) error {
	number := first
	for line := range bytes.Lines(text) {
		if !IsText(line) || !utf8.Valid(line) {
			return &Error{File: name, Line: number, What: inputs.ErrNotText.Error(), Cause: inputs.ErrNotText}
		}
		number++
	}
	return nil
}

// IsYAML reports whether a path ends in .yaml or .yml.
func IsYAML(path string) bool {
	extension := filepath.Ext(path)
	return extension == ".yaml" || extension == ".yml"
}
