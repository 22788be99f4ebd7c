package cli

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/helm"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// gitOpsFlags say where the sources of Argo CD and Flux are.
type gitOpsFlags struct{ folders, skipped []string }

func (g *gitOpsFlags) add(flags *pflag.FlagSet) {
	flags.StringArrayVar(&g.folders, "source", nil, "local copy of a repository or chart that Argo CD or Flux reads, as `SOURCE=FOLDER`; can be repeated")
	flags.StringArrayVar(&g.skipped, "skip-source", nil,
		"`SOURCE` or application of Argo CD or Flux to leave out, or remote for all that is not local; can be repeated")
}

// gitOpsOptions returns the options that the flags ask for. Rendering a chart adds to notes.
func gitOpsOptions(a *app, m *manifestFlags, notes *[]reports.Note) (*gitops.Options, error) {
	sources := map[string]string{}
	o := &gitops.Options{
		Sources: sources, Skip: m.gitOps.skipped, Downloader: m.download.downloader(a),
		CheckoutOf: checkoutFinder(a.ctx, m.origins()),
		Render: func(c gitops.Chart) ([]byte, error) {
			release := sourceRelease(c)
			release.Folders = slices.Collect(maps.Values(sources))
			result, err := renderShipped(a, release)
			if err != nil {
				return nil, err
			}
			*notes = append(*notes, chartNotes(a, result)...)
			return []byte(result.Manifests), nil
		},
	}
	for _, value := range m.gitOps.folders {
		name, folder, _ := strings.Cut(value, "=")
		if name == "" || folder == "" {
			return nil, fmt.Errorf("--source %s: want SOURCE=FOLDER, such as github.com/example/shop=../shop", value)
		}
		o.Sources[name] = folder
	}
	return o, nil
}

func sourceRelease(c gitops.Chart) helm.Release {
	r := helm.Release{
		Edit: helm.Edit{Version: c.Version, Subcharts: c.Subcharts, Without: c.Without, Next: c.NextVersion},

		Chart: c.Path, Name: c.Release, Namespace: c.Namespace, Inline: c.Values, Flags: c.Flags, KubeVersion: c.KubeVersion, APIVersions: c.APIVersions,
		Objects: c.Objects, Placeholders: true, TemplateOnly: c.TemplateOnly,
	}
	if c.Upgrade {
		r.Installed = []string{c.Release}
		r.LastRevision = map[string]int{c.Release: c.LastRevision}
	}
	if c.RevisionGuessed {
		r.Guessed = r.Installed
	}
	return r
}

// checkoutFinder returns a function that finds the checkout of a file from one of the origins. For a file that is in none, it returns
// the first checkout of another origin.
func checkoutFinder(ctx context.Context, origins []string) func(string) (string, []string) {
	checkouts := map[string]func() (string, []string){}
	for _, origin := range origins {
		checkouts[origin] = sync.OnceValues(func() (string, []string) { return findCheckout(ctx, origin) })
	}
	return func(file string) (string, []string) {
		own := slices.DeleteFunc(slices.Clone(origins), func(origin string) bool {
			relative, err := filepath.Rel(origin, file)
			return err != nil || !filepath.IsLocal(relative)
		})
		for _, origin := range append(own, origins...) {
			if root, remotes := checkouts[origin](); root != "" {
				return root, remotes
			}
		}
		return "", nil
	}
}

// findCheckout asks git for the root of the checkout that has a path, and for its remote URLs, from which it removes credentials.
// Without git or a checkout, both are empty.
func findCheckout(ctx context.Context, path string) (root string, remotes []string) {
	type checkout struct {
		Root    string
		Remotes []string
	}
	found, _ := inputs.Derive(inputs.Key{Kind: inputs.Chart, Name: "checkout of " + path}, func() (c checkout, _ error) {
		for ; path != filepath.Dir(path); path = filepath.Dir(path) { // A change may have deleted the folder.
			if info, err := os.Stat(path); err == nil && info.IsDir() {
				break
			}
		}
		if up, err := revision.Git(ctx, path, "rev-parse", "--show-cdup").Output(); err == nil {
			c.Root = filepath.Join(path, strings.TrimSpace(string(up)))
		}
		lines, _ := revision.Git(ctx, path, "config", "--local", "--get-regexp", `^remote\..*\.url$`).Output()
		for line := range strings.Lines(string(lines)) {
			_, url, _ := strings.Cut(strings.TrimSpace(line), " ")
			c.Remotes = append(c.Remotes, url[strings.LastIndex(url, "@")+1:])
		}
		return c, nil
	})
	return found.Root, found.Remotes
}
