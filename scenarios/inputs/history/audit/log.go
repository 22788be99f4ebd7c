package audit

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Log is an audit log in one or more files. It reads them once, when it is first used.
type Log struct {
	// name stands for the log in errors.
	name   string
	files  []string
	sorter sorter
	times  coverage
	// cluster is the name that a cloud's entries have.
	cluster string

	isRead  bool
	failure error
	// cut and skipped name the files that are cut off, and those without entries. damagedAt has a place for each file with damaged entries.
	cut, skipped, damagedAt []string
	// writes counts those that could be read.
	writes  int
	damaged int
}

// Open returns the log in some files, and in the visible files below some folders. The caller must close it.
func Open(paths ...string) (*Log, error) {
	l := &Log{name: some(paths), sorter: sorter{limit: runBytes}}
	for _, root := range paths {
		info, err := os.Stat(root)
		switch {
		case err == nil && info.IsDir():
			err = l.addFolder(root)
		case err == nil:
			l.files = append(l.files, filepath.Clean(root))
		}
		if err != nil {
			return nil, &format.Error{File: root, What: fmt.Sprintf("the audit log cannot be read: %v", cmp.Or(errors.Unwrap(err), err))}
		}
	}
	slices.Sort(l.files)
	l.files = slices.Compact(l.files)
	return l, nil
}

func (l *Log) addFolder(root string) error {
	return fs.WalkDir(os.DirFS(root), ".", func(path string, d fs.DirEntry, err error) error {
		switch isHidden := path != "." && strings.HasPrefix(filepath.Base(path), "."); {
		case err != nil:
			return err
		case isHidden && d.IsDir():
			return fs.SkipDir
		case !isHidden && (d.Type().IsRegular() || d.Type() == fs.ModeSymlink):
			l.files = append(l.files, filepath.Join(root, path))
		}
		return nil
	})
}

// Close removes the temporary file.
func (l *Log) Close() { l.sorter.close() }

// Writes yields the successful writes in the order of time, each once, and without dry runs. It can be iterated more than once.
func (l *Log) Writes(ctx context.Context) iter.Seq2[Write, error] {
	return func(yield func(Write, error) bool) {
		if err := l.read(ctx); err != nil {
			yield(Write{}, err)
			return
		}
		for e, err := range l.sorter.all() {
			if err := cmp.Or(err, ctx.Err()); err != nil {
				yield(Write{}, err)
				return
			}
			w := Write{
				At: e.At.UTC(), Verb: e.Verb, User: e.User, Resource: e.Ref.resource(), Subresource: e.Ref.Subresource,
				Namespace: e.Ref.Namespace, Name: cmp.Or(e.Ref.Name, e.GeneratedName), Request: e.Request, Response: e.Response,
				file: l.files[e.File], line: e.Line, creates: e.Code == http.StatusCreated, tooLarge: e.TooLarge,
				lacksAddress: !e.HasAddress, received: e.Received,
			}
			if e.Query != "" {
				w.query, _ = url.ParseQuery(e.Query)
			}
			if !yield(w, nil) {
				return
			}
		}
	}
}

func (l *Log) read(ctx context.Context) error {
	if l.isRead {
		return l.failure
	}
	l.isRead = true
	for i := 0; i < len(l.files) && l.failure == nil; i++ {
		l.failure = l.readFile(ctx, i)
	}
	if l.failure == nil && len(l.skipped) == len(l.files) {
		l.failure = l.errorf("there are no entries of a Kubernetes audit log in this: " +
			"want the JSON of an API server, CloudWatch, Cloud Logging or Azure Monitor, which may be compressed with gzip")
	}
	if l.failure == nil && l.damaged > l.writes {
		l.failure = l.errorf("most entries of the log cannot be read, first in %s: want the JSON of each on a line of its own",
			some(l.damagedAt))
	}
	if l.failure == nil {
		l.failure = l.sorter.flush()
	}
	return l.failure
}

func (l *Log) readFile(ctx context.Context, index int) error {
	f, path := &fileReader{ctx: ctx, log: l, file: index}, l.files[index]
	writesBefore := l.writes
	err := f.read()
	_, isUnreadable := errors.AsType[*fs.PathError](err)
	switch {
	case f.failure != nil:
		return f.failure
	case f.untimed > l.writes-writesBefore:
		f.line = f.firstUntimed
		return f.errorf("%v: want a time such as 2026-01-31T08:00:00.123456Z in stageTimestamp, StageReceivedTime or timestamp", errTime)
	case f.entries == 0 && !isUnreadable && !errors.Is(err, bufio.ErrTooLong): // An export may have other components' logs too.
		l.skipped = append(l.skipped, path)
		return nil
	case errors.Is(err, io.ErrUnexpectedEOF):
		l.cut = append(l.cut, path)
	case err != nil:
		return f.explain(err)
	}
	if f.firstDamaged > 0 {
		path = fmt.Sprintf("%s:%d", path, f.firstDamaged)
	}
	if f.damaged > 0 {
		l.damaged, l.damagedAt = l.damaged+f.damaged, append(l.damagedAt, path)
	}
	return nil
}

func (l *Log) errorf(text string, args ...any) error {
	return &format.Error{File: l.name, What: fmt.Sprintf(text, args...)}
}

// some lists the first names.
func some(names []string) string {
	const most = 3
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
