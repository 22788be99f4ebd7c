package built

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/strict"
)

// toolchain is the go command that a module selects. The exported fields are those of go env.
type toolchain struct {
	GOROOT, GOVERSION, GOOS, GOARCH, GOFLAGS, GOMODCACHE, GOMOD, GOWORK string

	command, folder string
	environment     []string
}

// findGo returns the toolchain for a folder. It keeps its temporary files in another folder, because it leaves them behind at an interrupt.
func findGo(ctx context.Context, folder, temporary string) (*toolchain, error) {
	temporary, err := filepath.Abs(temporary)
	if err != nil {
		return nil, err
	}
	g := &toolchain{command: "go", folder: folder, environment: []string{"CGO_ENABLED=0", "TMPDIR=" + temporary}}
	out, err := g.run(ctx, nil, "env", "-json", "GOROOT", "GOVERSION", "GOOS", "GOARCH", "GOFLAGS", "GOMODCACHE", "GOMOD", "GOWORK")
	if errors.Is(err, exec.ErrNotFound) {
		return nil, fmt.Errorf("there is no go on your PATH: install %s", strings.Join(strict.Languages(), " or "))
	} else if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(out, g); err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	if err := g.check(runtime.GOOS, runtime.GOARCH); err != nil || !g.inModuleCache(g.GOROOT) {
		return g, err
	}
	// An overlay cannot name files in the module cache, so a downloaded toolchain gets a second path.
	link := filepath.Join(temporary, "go")
	err = os.Symlink(g.GOROOT, link)
	g.GOROOT, g.command, g.environment = link, filepath.Join(link, "bin", "go"), append(g.environment, "GOROOT="+link, "GOTOOLCHAIN=local")
	return g, err
}

// check says why the toolchain cannot build a program for a host.
func (g *toolchain) check(system, architecture string) error {
	if err := checkHost(system, architecture); err != nil {
		return err
	}
	if g.GOOS != system || g.GOARCH != architecture {
		return fmt.Errorf("go is set to build for %s/%s, but the program runs on this machine: set GOOS=%s GOARCH=%s", g.GOOS, g.GOARCH, system, architecture)
	}
	if !slices.Contains(strict.Languages(), g.language()) {
		return &strict.VersionError{Version: g.GOVERSION, Advice: g.advice()}
	}
	return nil
}

// advice says how to get a supported toolchain that the module accepts.
func (g *toolchain) advice() string {
	release := strict.NewestRelease()
	file, least := g.leastVersion()
	if version.Compare(version.Lang(least), version.Lang(release)) > 0 {
		const advice = "%s asks for %s, so use a newer Fauxkube, or lower its go line to %s and set GOTOOLCHAIN=%s"
		return fmt.Sprintf(advice, file, least, strings.TrimPrefix(release, "go"), release)
	}
	if version.Compare(least, release) > 0 {
		release = least
	}
	return fmt.Sprintf("set GOTOOLCHAIN=%s, and go downloads that release", release)
}

var goLine = regexp.MustCompile(`(?m)^\s*go\s+(\d[\w.]*)`)

// leastVersion returns the file of the workspace or the module, and the version in its go line, if there is one.
func (g *toolchain) leastVersion() (file, least string) {
	file = g.GOMOD
	if g.GOWORK != "" && g.GOWORK != "off" {
		file = g.GOWORK
	}
	text, _ := os.ReadFile(file) // Without the file, any version will do.
	line := goLine.FindSubmatch(text)
	if line == nil {
		return file, ""
	}
	return file, "go" + string(line[1])
}

// language returns a version such as go1.27.
func (g *toolchain) language() string {
	release, _, _ := strings.Cut(g.GOVERSION, " ") // Experiments or a vendor may follow.
	return version.Lang(release)
}

func (g *toolchain) inModuleCache(path string) bool {
	return g.GOMODCACHE != "" && strings.HasPrefix(path, filepath.Clean(g.GOMODCACHE)+string(filepath.Separator))
}

// interruptGrace is how long the go command gets to end after an interrupt.
const interruptGrace = 5 * time.Second

// run returns the output of the go command. Its messages go to log, or into the error if that is nil.
func (g *toolchain) run(ctx context.Context, log io.Writer, args ...string) ([]byte, error) {
	c := exec.CommandContext(ctx, g.command, args...)
	c.Dir, c.Stderr, c.WaitDelay = g.folder, log, interruptGrace
	c.Env, c.Cancel = append(c.Environ(), g.environment...), func() error { return c.Process.Signal(os.Interrupt) }
	out, err := c.Output()
	if failed := new(exec.ExitError); errors.As(err, &failed) && len(failed.Stderr) > 0 {
		message, _, _ := strings.Cut(string(failed.Stderr), "\nusage: ")
		err = errors.New(strings.TrimSpace(message))
	}
	if err != nil {
		return nil, fmt.Errorf("go %s failed: %w", args[0], err)
	}
	return out, nil
}
