package kustomize

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// WithoutFlaws returns a Read with which a kustomization lacks the missing resources, unreadable documents and generators without files
// that a ledger excuses. It returns nil if there are none.
func WithoutFlaws(read folders.Read, folder string, ledger *flaws.Ledger) folders.Read {
	if ledger == nil {
		return nil
	}
	s := &salvager{walker: walker{files: newFileSystem(read)}, ledger: ledger, seen: map[string]bool{}, replaced: map[string][]byte{}}
	s.visitFolder(s.files.resolve(inside(folder)))
	if len(s.replaced) == 0 {
		return nil
	}
	return func(path string) ([]byte, error) {
		if data, ok := s.replaced[path]; ok {
			return data, nil
		}
		return read(path)
	}
}

// salvager finds what is readable of the resources of a kustomization.
type salvager struct {
	walker
	ledger *flaws.Ledger
	seen   map[string]bool
	// replaced has the remaining text of files, by the caller's paths.
	replaced map[string][]byte
}

func (s *salvager) visitFolder(folder string) {
	var k types.Kustomization
	f, found := s.kustomizationIn(folder)
	if !found || k.Unmarshal(f.data) != nil {
		return
	}
	k.FixKustomization()
	if s.dropsGenerators(&k, folder) {
		k.MetaData = cmp.Or(k.MetaData, &types.ObjectMeta{Name: "edited"}) // The library refuses an empty kustomization.
		s.replaced[f.path], _ = json.Marshal(k)                            // It has been decoded.
	}
	for _, entry := range slices.DeleteFunc(slices.Concat(k.Resources, k.Components), isRemote) {
		path := s.pathOf(folder, entry)
		if s.seen[path] {
			continue
		}
		s.seen[path] = true
		if s.files.IsDir(path) {
			s.visitFolder(path)
		} else {
			s.visitFile(path)
		}
	}
}

// dropsGenerators removes the generators whose files are missing and excused, and reports whether there are any. Such files usually
// have secrets, and are kept out of git.
func (s *salvager) dropsGenerators(k *types.Kustomization, folder string) bool {
	before := len(k.SecretGenerator) + len(k.ConfigMapGenerator)
	k.SecretGenerator = slices.DeleteFunc(k.SecretGenerator, func(g types.SecretArgs) bool {
		return s.lacksFiles(g.KvPairSources, folder)
	})
	k.ConfigMapGenerator = slices.DeleteFunc(k.ConfigMapGenerator, func(g types.ConfigMapArgs) bool {
		return s.lacksFiles(g.KvPairSources, folder)
	})
	return len(k.SecretGenerator)+len(k.ConfigMapGenerator) < before
}

// lacksFiles reports whether a generator has missing files, all of which are excused.
func (s *salvager) lacksFiles(sources types.KvPairSources, folder string) (lacks bool) {
	entries := slices.Clone(sources.EnvSources)
	for _, source := range sources.FileSources {
		entries = append(entries, source[strings.Index(source, "=")+1:]) // It may begin with a key.
	}
	for _, entry := range slices.DeleteFunc(entries, isRemote) {
		path := s.pathOf(folder, entry)
		if _, err := s.files.ReadFile(path); errors.Is(err, fs.ErrNotExist) {
			if !s.ledger.Excuses(flaws.Flaw{File: outside(path), Err: err}) {
				return false
			}
			lacks = true
		}
	}
	return lacks
}

func (s *salvager) visitFile(path string) {
	name := outside(path)
	data, err := s.files.ReadFile(path)
	rest := data
	if !isValid(data) {
		rest = s.ledger.Readable(folders.File{Path: name, Data: data}, checkResource)
	}
	if s.ledger.Excuses(flaws.Flaw{File: name, Err: err}) || !bytes.Equal(rest, data) {
		s.replaced[name] = rest
	}
}

// validFiles has the results of isValid by digest. Each reading of each version asks about the same files.
var validFiles memo.Cache

// isValid reports whether all documents of a file are resources.
func isValid(data []byte) bool {
	isFlawed := func(d stream.Document) bool { return d.Check() != nil || checkResource(d.Text) != nil }
	check := func() (bool, error) { return !slices.ContainsFunc(stream.Split(format.Text(data)), isFlawed), nil }
	valid, _ := memo.Get(&validFiles, sha256.Sum256(data), check) // check returns no error.
	return valid
}

func checkResource(document []byte) (err error) {
	defer func() {
		if r := recover(); r != nil { // The library panics on some malformed input.
			err = fmt.Errorf("%v", r)
		}
	}()
	objects, err := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(document)
	for i := 0; i < len(objects) && err == nil; i++ {
		_, err = objects[i].AsYAML()
	}
	return err
}
