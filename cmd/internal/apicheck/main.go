// Command apicheck fails if a module no longer has the Go API that was released. `make api` runs it.
//
//	apicheck [-module MODULE] [-append FILE] FOLDER
//
// FOLDER holds the list of the released API. With -append, apicheck does not check, but adds what is new to FILE in FOLDER.
//
// It reads the compiler's export data, so after a build it takes about a second. golang.org/x/exp/cmd/apidiff was not used
// because it needs the old source or its export data: a shallow clone has no old source, and export data depends on the
// version of Go and cannot be reviewed.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"

	"golang.org/x/tools/go/packages"

	"github.com/fauxkube/fauxkube/cmd/internal/released"
)

func main() {
	appendTo := flag.String("append", "", "add what is new to this `FILE` of the list")
	module := flag.String("module", ".", "`FOLDER` of the module")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: apicheck [-module MODULE] [-append FILE] FOLDER")
		os.Exit(2)
	}
	if err := run(*module, flag.Arg(0), *appendTo); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run checks or extends the list in a folder with the API of a module.
func run(moduleFolder, listFolder, appendTo string) error {
	list, err := released.Read(listFolder)
	if err != nil {
		return err
	}
	present, err := load(moduleFolder)
	if err != nil {
		return err
	}
	if appendTo == "" {
		return list.Check(present)
	}
	n, err := list.Append(appendTo, present)
	if err == nil {
		fmt.Printf("Go API: %d new lines\n", n)
	}
	return err
}

// load describes the API of the module in a folder.
func load(folder string) (released.Present, error) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes | packages.NeedModule, Dir: folder}, "./...")
	if err != nil {
		return released.Present{}, err
	}
	if len(loaded) == 0 || loaded[0].Module == nil {
		return released.Present{}, fmt.Errorf("%s has no packages of a module", folder)
	}
	a := newAPI(loaded[0].Module.Path)
	var problems []error
	for _, p := range loaded {
		for _, problem := range p.Errors {
			problems = append(problems, problem)
		}
		if len(p.Errors) == 0 && p.Name != "main" {
			a.packages = append(a.packages, p.Types)
		}
	}
	if len(problems) > 0 {
		return released.Present{}, errors.Join(problems...)
	}
	return a.describe(), nil
}
