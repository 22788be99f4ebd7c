// Command testrun runs go test, prints what go test usually prints, and appends each skipped test with its reason to a file.
// `make test` prints that file at its end. go test itself mentions skipped tests only with -v, among all others.
//
//	testrun FILE go test [ARGUMENT...]
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
)

func main() {
	if len(os.Args) < 4 || os.Args[3] != "test" {
		fmt.Fprintln(os.Stderr, "usage: testrun FILE go test [ARGUMENT...]")
		os.Exit(2)
	}
	c := exec.Command(os.Args[2], slices.Concat([]string{"test", "-json"}, os.Args[4:])...)
	c.Stderr = os.Stderr
	if err := run(c, os.Stdout, os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "testrun:", err)
		os.Exit(1)
	}
}

// run runs go test -json. It returns an error if that fails.
func run(c *exec.Cmd, out io.Writer, skipFile string) error {
	skips, err := os.OpenFile(skipFile, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	events, err := c.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		return errors.Join(err, skips.Close())
	}
	return errors.Join(summarize(events, out, skips), c.Wait(), skips.Close())
}
