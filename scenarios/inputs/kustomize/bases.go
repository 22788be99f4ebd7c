package kustomize

import (
	"cmp"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
)

// Base is a folder of a git repository that a kustomization includes.
type Base struct{ URL, Revision, Folder string }

var (
	// hostAndPath splits an entry after its host.
	hostAndPath = regexp.MustCompile(`^(\w+://[^/]*/|[^/:]+[/:])(.+)$`)
	// repositoryEnds split a path into a repository and a folder. The first that matches counts. Only the last has no explicit mark.
	repositoryEnds = []*regexp.Regexp{
		regexp.MustCompile(`^(.*?_git/[^/]*)(.*)$`),
		regexp.MustCompile(`^(.+?)//(.*)$`),
		regexp.MustCompile(`^(.+?\.git)(.*)$`),
		regexp.MustCompile(`^([^/]+/[^/]+)(.*)$`),
	}
)

// parseBase follows NewRepoSpecFromURL in the library's package internal/git. The library first asks an HTTP server for a single file,
// so an address that may be one is no base here.
func parseBase(entry string) (Base, bool) {
	address, query, _ := strings.Cut(strings.TrimPrefix(entry, "git::"), "?")
	parts := hostAndPath.FindStringSubmatch(address)
	if parts == nil || isManifest(address) {
		return Base{}, false
	}
	const github = "https://github.com/"
	host, path := parts[1], parts[2]
	if strings.EqualFold(host[:len(host)-1], "github.com") {
		host = github
	}
	values, _ := url.ParseQuery(query) // The library ignores a malformed query too.
	revision := cmp.Or(values.Get("ref"), values.Get("version"))
	isGit := revision != "" || !strings.HasPrefix(host, "http") || host == github && !strings.Contains(path, "/releases/")
	for i, end := range repositoryEnds {
		if split := end.FindStringSubmatch(path); split != nil {
			b := Base{URL: host + split[1], Revision: revision, Folder: filepath.Join(".", split[2])}
			return b, filepath.IsLocal(b.Folder) && (isGit || i < len(repositoryEnds)-1)
		}
	}
	return Base{}, false
}
