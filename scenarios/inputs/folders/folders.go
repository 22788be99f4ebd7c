// Package folders finds the manifests in a folder, as kubectl's -f and -R do. It follows ExpandPathsToFileVisitors of
// k8s.io/cli-runtime v0.36.1.
//
// A scenario reads everything through one function, so that the same rules confine it, and so that recordings and journals have all
// of its inputs. The entries of a folder are therefore read like a file, under a path that Listed recognises.
package folders

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// Read returns the bytes of a file, the result of Listing for a path that Listed recognises, or that of LinkAnswer for
// one that Linked recognises.
type Read func(path string) ([]byte, error)

const listingSuffix = "/./"

// Listed returns the folder whose entries a path asks for, if it does.
func Listed(path string) (folder string, ok bool) { return strings.CutSuffix(path, listingSuffix) }

// Listing encodes the entries of a folder. Names of folders end with a slash.
func Listing(entries []fs.DirEntry) ([]byte, error) {
	names := []string{}
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name()+"/")
		} else {
			names = append(names, e.Name())
		}
	}
	return json.Marshal(names)
}

// List returns the entries of a folder, sorted by name, and whether the path is a folder.
func List(read Read, path string) (names []string, isFolder bool) {
	data, err := read(filepath.Clean(path) + listingSuffix)
	return names, err == nil && json.Unmarshal(data, &names) == nil
}

// Disk is a Read without confinement, for paths that the user has typed.
func Disk(path string) ([]byte, error) {
	return inputs.Read(inputs.Key{Kind: inputs.Disk, Name: path}, func() ([]byte, error) { return disk(path) })
}

func disk(path string) ([]byte, error) {
	if link, ok := Linked(path); ok {
		return LinkAnswer(relativeTarget(link))
	}
	if folder, ok := Listed(path); ok {
		entries, err := os.ReadDir(folder)
		if err != nil {
			return nil, err
		}
		return Listing(inputs.WithoutOutputs(folder, entries))
	}
	path, isLarge := Large(path)
	file, err := inputs.Open(path)
	if err != nil {
		return format.ReadFile(path) // It words the error.
	}
	defer func() { _ = file.Close() }()
	if isLarge {
		return LargeAnswer(path, file)
	}
	return format.ReadAll(path, file)
}

// File is a file that was read.
type File struct {
	Path string
	Data []byte
}

const codeFilesIgnored reports.Code = "files-ignored"

// Expand reads what -f names: a file, or the manifests in a folder. The notes name what else the folder contains.
func Expand(read Read, path string, recursive bool) ([]File, []reports.Note, error) {
	if strings.Contains(path, "://") {
		return nil, nil, &format.Error{File: path, What: "a run reads files only, so that it can be repeated: download it first"}
	}
	if _, ok := Listed(path); ok {
		path = filepath.Clean(path)
	}
	data, err := read(path)
	if err == nil {
		return []File{{path, data}}, nil, nil
	}
	names, isFolder := List(read, path)
	if !isFolder {
		return nil, nil, err
	}
	w := &walk{read: read, recursive: recursive}
	if err := w.add(path, names); err != nil {
		return nil, nil, err
	}
	if len(w.files) == 0 {
		what := "no manifest in this folder: a manifest is a .yaml, .yml or .json file"
		if len(w.folders) > 0 {
			what += "; -R also reads the folders in it"
		}
		return nil, nil, &format.Error{File: path, What: what}
	}
	return w.files, w.notes(path), nil
}

// walk collects the files of a folder.
type walk struct {
	read      Read
	recursive bool
	files     []File
	// folders and others are the folders and the files that are not read.
	folders, others []string
}

func (w *walk) add(folder string, names []string) error {
	if slices.Contains(names, "Chart.yaml") {
		return &format.Error{File: folder, What: "this folder is a Helm chart: give it to --chart"}
	}
	if slices.Contains(names, "Kustomization") { // The reader of manifests recognises the other two names.
		return &format.Error{File: filepath.Join(folder, "Kustomization"), What: UseKustomize(folder)}
	}
	for _, name := range names {
		path := filepath.Join(folder, name)
		switch isFolder := strings.HasSuffix(name, "/"); {
		case isFolder && w.recursive:
			inner, ok := List(w.read, path)
			if !ok {
				return &format.Error{File: path, What: "this folder cannot be read"}
			}
			if err := w.add(path, inner); err != nil {
				return err
			}
		case isFolder:
			w.folders = append(w.folders, path+string(filepath.Separator))
		case name == "fauxkube.yaml", name == "fauxkube.schema.json": // The project's file and its schema are no manifests.
		case slices.Contains([]string{".json", ".yaml", ".yml"}, filepath.Ext(name)):
			data, err := w.read(path)
			if err != nil {
				return err
			}
			w.files = append(w.files, File{path, data})
		default:
			w.others = append(w.others, path)
		}
	}
	return nil
}

// UseKustomize is the error message for a kustomization that was given to -f.
func UseKustomize(folder string) string {
	return "this is a kustomization, which -f does not build: use -k " + folder
}

func (w *walk) notes(folder string) (notes []reports.Note) {
	add := func(why string, paths []string) {
		const most = 20
		if len(paths) == 0 {
			return
		}
		list := strings.Join(paths[:min(len(paths), most)], ", ")
		if len(paths) > most {
			list += fmt.Sprintf(" and %d more", len(paths)-most)
		}
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeFilesIgnored, Subject: folder + ": " + why, Message: why + ": " + list})
	}
	add("not read without -R", w.folders)
	add("not read, because the name does not end in .yaml, .yml or .json", w.others)
	return notes
}
