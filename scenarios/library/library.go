package library

import (
	"bytes"
	"embed"
	"fmt"
	"io/fs"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios"
)

//go:embed *.yaml
var files embed.FS

// Entry is one scenario of the library.
type Entry struct {
	Name string
	// Description is the scenario's annotation of that name.
	Description string
	Labels      map[string]string
}

// entries is read once; a scenario that cannot be read is a bug of this package, which its test finds.
var entries = sync.OnceValue(func() []Entry {
	var all []Entry
	for _, name := range Names() {
		s, err := Load(name)
		if err != nil {
			panic(fmt.Sprintf("library: %v", err))
		}
		all = append(all, Entry{Name: s.Metadata.Name, Description: s.Metadata.Annotations["description"], Labels: s.Metadata.Labels})
	}
	return all
})

// List returns all scenarios, sorted by name.
func List() []Entry { return entries() }

// Names returns the scenarios' names, sorted. Every start of the program asks for them, so it parses no file.
func Names() []string {
	found, err := files.ReadDir(".")
	if err != nil {
		panic(fmt.Sprintf("library: %v", err))
	}
	var names []string
	for _, f := range found {
		names = append(names, strings.TrimSuffix(f.Name(), ".yaml"))
	}
	return names
}

// Source returns a scenario's file.
func Source(name string) ([]byte, error) {
	data, err := readText(files, name+".yaml")
	if err != nil {
		return nil, fmt.Errorf("the library has no scenario %q", name)
	}
	return data, nil
}

// readText returns a file with LF line ends, so that a scenario has the same bytes in all builds of a commit.
func readText(folder fs.FS, name string) ([]byte, error) {
	data, err := fs.ReadFile(folder, name)
	return bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")), err
}

// Load returns a scenario, ready to run.
func Load(name string) (*scenarios.Scenario, error) {
	data, err := Source(name)
	if err != nil {
		return nil, err
	}
	all, err := scenarios.Decode(name+".yaml", data)
	if err != nil {
		return nil, err
	}
	s := all[0]
	s.File = "" // It is known by its name. Paths that flags add to it are relative to the current folder.
	return s, nil
}
