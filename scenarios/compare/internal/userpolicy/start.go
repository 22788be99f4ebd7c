package userpolicy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"github.com/fauxkube/fauxkube/scenarios/compare/internal/userpolicy/process"
)

// headBytes is how much of a file Linux reads to find its interpreter (BINPRM_BUF_SIZE).
const headBytes = 256

// checkStart says why a program cannot be started. It runs no script, because that could have effects. A binary is started and killed.
func checkStart(name string) error {
	path, err := exec.LookPath(name)
	if err != nil {
		return errors.Unwrap(err)
	}
	line, isScript := bytes.CutPrefix(headOf(path), []byte("#!"))
	if !isScript {
		return tryToStart(path)
	}
	line, _, _ = bytes.Cut(line, []byte("\n"))
	names := interpreters(string(line))
	if len(names) == 0 {
		return errors.New("its first line names no interpreter")
	}
	for _, interpreter := range names {
		if _, err := exec.LookPath(interpreter); err != nil {
			return fmt.Errorf("its interpreter %q: %w", interpreter, errors.Unwrap(err))
		}
	}
	return nil
}

// headOf returns the beginning of a file, or nothing if it cannot be read. A binary needs no permission for that.
func headOf(path string) []byte {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }()
	head, _ := io.ReadAll(io.LimitReader(file, headBytes))
	return head
}

// interpreters returns the programs that the text after #! needs: the first word, and the one that env looks for.
func interpreters(line string) []string {
	words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' })
	if len(words) == 0 {
		return nil
	}
	first, rest := words[0], words[1:]
	if !strings.Contains(first, "/") {
		first = "./" + first // The kernel does not search the PATH.
	}
	if len(rest) > 0 && rest[0] == "-S" {
		rest = rest[1:]
	} else if len(rest) > 0 && runtime.GOOS == "linux" {
		rest = []string{strings.Join(rest, " ")} // Linux passes the rest of the line as one argument.
	}
	// Options, assignments and quotes may change where env looks.
	if filepath.Base(first) != "env" || len(rest) == 0 || strings.HasPrefix(rest[0], "-") || strings.ContainsAny(rest[0], `=$"'`) {
		return []string{first}
	}
	return []string{first, rest[0]}
}

// tryToStart starts a file without arguments, and kills it at once. Only the operating system knows which formats it can run.
func tryToStart(path string) error {
	ctx, kill := context.WithCancel(context.Background())
	p, err := process.Start(ctx, []string{path}, patience)
	kill()
	switch {
	case err == nil:
		p.Close()
	case errors.Is(err, syscall.ENOEXEC):
		return errors.New("it is no program for this machine: begin a script with #!, or name its interpreter, as in 'python3 mine.py'")
	}
	return err
}
