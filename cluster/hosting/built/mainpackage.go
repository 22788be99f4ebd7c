package built

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// mainPackage has fields of go list.
type mainPackage struct {
	Name, Dir string
	Module    struct{ Path, Version, Dir string }
}

// findMain returns the one main package that a pattern names.
func (g *toolchain) findMain(ctx context.Context, flags []string, pattern string) (*mainPackage, error) {
	out, err := g.run(ctx, nil, slices.Concat([]string{"list", "-find", "-json=Name,Dir,Module"}, flags, []string{pattern})...)
	if err != nil {
		return nil, err
	}
	var p mainPackage
	found := 0
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); found++ {
		if err := packages.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
	}
	switch {
	case found != 1:
		return nil, fmt.Errorf("%s names %d packages: name one main package, such as ./cmd", pattern, found)
	case p.Name != "main":
		return nil, fmt.Errorf("%s is package %s: name a main package, such as ./cmd", pattern, p.Name)
	}
	return &p, nil
}

// leaveModuleCache is for the main package of a required module, because an overlay cannot add a file to the module cache. It links
// the module into a temporary folder, and returns a go.mod for the overlay that replaces the module with the link.
func (g *toolchain) leaveModuleCache(ctx context.Context, flags []string, p *mainPackage, temporary string) (map[string]string, error) {
	if !g.inModuleCache(p.Dir) {
		return nil, nil
	}
	if p.Module.Version == "" {
		return nil, fmt.Errorf("%s is in the module cache: name it by its import path, in a module that requires it", p.Dir)
	}
	out, err := g.run(ctx, nil, slices.Concat([]string{"list", "-m", "-f", "{{.GoMod}}"}, flags)...)
	if err != nil {
		return nil, err
	}
	file, _, _ := strings.Cut(string(out), "\n") // In a workspace, the replacements of any module apply to all.
	if !filepath.IsAbs(file) {
		file = filepath.Join(g.folder, file)
	}
	if file, err = filepath.Abs(file); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	link, err := filepath.Abs(filepath.Join(temporary, "module"))
	if err != nil {
		return nil, err
	}
	p.Dir = link + strings.TrimPrefix(p.Dir, p.Module.Dir)
	replaced := fmt.Sprintf("%s\nreplace %s %s => %q\n", text, p.Module.Path, p.Module.Version, link)
	return map[string]string{file: replaced}, os.Symlink(p.Module.Dir, link)
}
