package cli

import (
	"fmt"
	"io"
	"os"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// output is what a flag such as --json writes to, or nil if the flag was not given. See outfile.File.
type output struct {
	*outfile.File
	// path is its name in messages.
	path string
}

// standardOutput is how a flag names it.
const standardOutput = "-"

// create opens what a flag of outputFlagsOf names. An empty path gives nil, on which every method does nothing. Where it is
// standard output, everything for people goes to standard error from then on.
func (a *app) create(flag, path string) (*output, error) {
	if path == "" {
		return nil, nil
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s: %s is a folder: name a file", flag, path)
	}
	o, err := a.openOutput(a.outputOf(flag, path))
	if err != nil {
		return nil, err
	}
	a.files++
	return o, nil
}

func (a *app) openOutput(o outfile.Output) (*output, error) {
	if !o.IsStream {
		file, err := a.outputs.Open(o)
		return &output{file, o.Path}, err
	}
	const name = "standard output"
	a.out = &screen{stream: &stream{file: a.err.file, through: a.err.through}}
	return &output{outfile.To(name, a.data), name}, a.outputs.Claim(o)
}

// journalOf returns the path of the journal that goes with an output.
func journalOf(path string) string { return path + ".runs" }

func (a *app) claimJournal(path string) error {
	return a.outputs.Claim(outfile.Output{Flag: "the journal", Path: path, Writes: outfile.Journal, Stays: true})
}

func (o *output) file() *outfile.File {
	if o == nil {
		return nil
	}
	return o.File
}

func (o *output) fill(render func(io.Writer) error) error { return o.file().Fill(render) }
func (o *output) replaces() bool                          { return o.file().Replaces() }
func (o *output) commit() error                           { return o.file().Commit() }
func (o *output) commitPrivate() error                    { return o.file().CommitPrivate() }
func (o *output) restrict() error                         { return o.file().Restrict() }
func (o *output) publish() error                          { return o.file().Publish() }
func (o *output) discard()                                { o.file().Discard() }

// write writes the whole content and gives the file its name.
func (o *output) write(data []byte) error {
	return o.fill(func(w io.Writer) error { _, err := w.Write(data); return err })
}
