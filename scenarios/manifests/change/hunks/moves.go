package hunks

import (
	"bytes"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// Versions is the text of a file before and after a change. A file that does not exist has none.
type Versions struct{ Old, Present []byte }

// identity is that of an object in a file. It is zero for any other document.
type identity struct{ kind, namespace, name string }

func identityOf(root *yaml.Node) identity {
	if _, metadata := stream.Child(root, "metadata"); metadata != nil {
		return identity{valueOf(root, "kind"), valueOf(metadata, "namespace"), valueOf(metadata, "name")}
	}
	return identity{}
}

// document is a YAML document in one of several files.
type document struct {
	identity
	text []byte
	file int
}

// FollowMoves returns the old text of each file as it would be if its objects had always been where they are now. An object that was moved
// and edited then has the hunks of those edits, and a move alone has none. A file in which nothing has moved keeps its old text.
func FollowMoves(files []Versions) [][]byte {
	var old, present []document
	for i, f := range files {
		old, present = append(old, documentsOf(f.Old, i)...), append(present, documentsOf(f.Present, i)...)
	}
	// stays has the old documents that exist in both versions, in their present files and order.
	var stays []document
	for _, d := range present {
		if was, found := onlyOne(old, d.identity); found {
			if _, found := onlyOne(present, d.identity); found {
				stays = append(stays, document{d.identity, was.text, d.file})
			}
		}
	}
	texts := make([][]byte, len(files))
	for i, f := range files {
		var kept, gone []document
		for _, d := range inFile(old, i) {
			if _, found := onlyOne(stays, d.identity); found {
				kept = append(kept, d)
			} else {
				gone = append(gone, d)
			}
		}
		texts[i] = f.Old
		if here := inFile(stays, i); !slices.EqualFunc(kept, here, func(a, b document) bool { return a.identity == b.identity }) {
			texts[i] = join(append(here, gone...))
		}
	}
	return texts
}

func documentsOf(text []byte, file int) (all []document) {
	for _, d := range stream.Split(format.Text(text)) {
		found := document{text: d.Text, file: file}
		if root := rootOf(d); root != nil {
			found.identity = identityOf(root)
		}
		all = append(all, found)
	}
	return all
}

// onlyOne returns the document of an object, unless there is none or more than one, as with a base and its patch.
func onlyOne(all []document, wanted identity) (d document, found bool) {
	isWanted := func(d document) bool { return d.identity == wanted }
	i := slices.IndexFunc(all, isWanted)
	if i < 0 || wanted.name == "" || slices.ContainsFunc(all[i+1:], isWanted) {
		return document{}, false
	}
	return all[i], true
}

func inFile(all []document, file int) []document {
	return slices.DeleteFunc(slices.Clone(all), func(d document) bool { return d.file != file })
}

func join(all []document) []byte {
	var texts [][]byte
	for _, d := range all {
		texts = append(texts, d.text)
	}
	return bytes.Join(texts, []byte("---\n"))
}
