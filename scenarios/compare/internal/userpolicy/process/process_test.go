//go:build unix

package process

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestSilenceEndsAProgramThatDoesNotEvenRead(t *testing.T) {
	p, err := Start(t.Context(), []string{"sleep", "1000"}, 10*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if _, err := p.Ask(make([]byte, 1<<20)); err == nil || !strings.Contains(err.Error(), "no answer within 10ms") {
		t.Error(err)
	}
}

// The program's child holds a named pipe open, so reading that pipe ends only when the child does.
func TestNoProcessIsLeft(t *testing.T) {
	for _, last := range []string{"read line", "wait"} {
		pipe := filepath.Join(t.TempDir(), "pipe")
		if err := syscall.Mkfifo(pipe, 0o600); err != nil {
			t.Fatal(err)
		}
		ctx, interrupt := context.WithCancel(t.Context())
		t.Cleanup(interrupt)
		p, err := Start(ctx, []string{"sh", "-c", `printf %9000s end >&2; sleep 100000 >"$0" 2>&1 & ` + last, pipe}, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		held, err := os.Open(pipe)
		if err != nil {
			t.Fatal(err)
		}
		if last == "wait" {
			interrupt()
		}
		if stderr := p.Close(); stderr != "end" || len(p.stderr) != tailBytes {
			t.Errorf("standard error is %q, of %d bytes", stderr, len(p.stderr))
		}
		if _, err := io.ReadAll(held); err != nil {
			t.Error(err)
		}
		closeAll(held)
	}
}
