// Package download gets charts and git repositories for --download. It runs the user's own helm and git, which have the credentials.
//
// One Downloader serves a whole command. It answers each question once, so that a range or a branch means the same in both versions of a
// change. For a change, the command calls Restrict, and reads the old version within Learn. Only the repositories that this
// names are contacted. The author of a change therefore cannot choose where the user's programs connect.
package download

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// Source is a version of a chart or of a git repository. gitops.RemoteSource has the same fields, and explains them.
type Source struct {
	URL, Chart, Version                    string
	IsGit, MayBeRange, IsStrict, PlainHTTP bool
}

// Result has either the folder of a source, or the reason why it must not be downloaded.
type Result struct{ Folder, Refusal string }

// Error says that a download has failed.
type Error struct{ text string }

func (e *Error) Error() string { return e.text }

// OfEnvironment says that the error counts even if both versions of a change have it.
func (e *Error) OfEnvironment() bool { return true }

// Downloader is safe for concurrent use. The zero value contacts any repository.
type Downloader struct {
	mutex   sync.Mutex
	allowed allowList
	answers map[Source]answer
	folders []string
	git     gitClient
}

type answer struct {
	folder string
	err    error
}

// Allow adds an address that the user has typed to those that Restrict leaves open.
func (d *Downloader) Allow(url string) error {
	if a, ok := parseAddress(url); !ok || a.credentials != "" {
		return errNoAddress
	}
	d.Name(Source{URL: url, PlainHTTP: true})
	return nil
}

// Name adds the repository of a source to those that Restrict leaves open. After Restrict, it does nothing.
func (d *Downloader) Name(s Source) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if a, ok := parseAddress(s.URL); ok {
		d.allowed.add(request{Source: s, address: a})
	}
}

// Restrict refuses all repositories that Allow, Name and Get have not been given so far.
func (d *Downloader) Restrict() { d.setClosed(true) }

// Learn lifts the restriction while readOld runs, which must read nothing of the present version.
func (d *Downloader) Learn(readOld func()) {
	d.setClosed(false)
	defer d.Restrict()
	readOld()
}

func (d *Downloader) setClosed(isClosed bool) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.allowed.isClosed = isClosed
}

// Has reports whether a path is in a folder that Get has returned.
func (d *Downloader) Has(path string) bool {
	folders := d.Folders()
	return len(folders) > 0 && filepath.IsAbs(path) && outfile.IsWithin(folders, path)
}

// Folders returns all that Get has returned.
func (d *Downloader) Folders() []string {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return slices.Clone(d.folders)
}

// Get returns the files of a source, which the caller must not change. An error is an *Error.
func (d *Downloader) Get(ctx context.Context, s Source) (Result, error) {
	r, refusal := newRequest(s)
	if refusal != "" {
		return Result{Refusal: refusal}, nil
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.allowed.add(r)
	if refusal := d.allowed.refusal(r); refusal != "" {
		return Result{Refusal: refusal}, nil
	}
	s.URL, s.Chart = r.fullAddress(), ""
	if d.answers == nil {
		d.answers = map[Source]answer{}
	}
	a, known := d.answers[s]
	if !known {
		a = d.fetch(ctx, r)
		d.answers[s] = a
	}
	return Result{Folder: a.folder}, a.err
}

func (d *Downloader) fetch(ctx context.Context, r request) answer {
	get := getChart
	if r.IsGit {
		get = d.git.get
	}
	folder, err := get(ctx, r)
	if err != nil {
		return answer{err: &Error{fmt.Sprintf("%s cannot be downloaded: %s", r, r.redact(err.Error()))}}
	}
	d.folders = append(d.folders, folder)
	return answer{folder: folder}
}
