package dump

import (
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// arrangement is the way in which a tool arranges the files of a support bundle. Only the folders with the cluster's objects are read,
// because a bundle also has files such as the manifests of static pods.
type arrangement struct {
	// marks are folders by which the tool is recognised, and folders those that hold objects.
	marks, folders []string
	// prepare sets up the reader of a file whose name, from one of folders on, is given. It may be nil.
	prepare func(f *fileReader, name string)
	// describe returns the function that reads a file about the bundle itself, or nil for any other file.
	describe func(c *collection, name string) func(data []byte)
	// partial says that the tool does not list the namespaces that it leaves out.
	partial bool
}

func arrangementOf(root string, files []file) (l arrangement, found bool) {
	for _, l := range []arrangement{
		{marks: []string{troubleshootFolder}, folders: []string{troubleshootFolder}, prepare: prepareTroubleshoot, describe: describeTroubleshoot},
		{
			marks: []string{"yamls/cluster/", "yamls/namespaced/"}, folders: []string{"yamls/"},
			prepare: func(f *fileReader, _ string) { f.repair = repairRancher }, describe: describeRancher,
		},
		{marks: []string{"cluster-scoped-resources/"}, folders: []string{"cluster-scoped-resources/", "namespaces/"}, partial: true}, // oc adm must-gather
	} {
		if slices.ContainsFunc(files, func(f file) bool { return f.read != nil && from(l.marks, inBundle(root, f)) != "" }) {
			return l, true
		}
	}
	return arrangement{}, false
}

// inBundle returns the name of a file with that of the root, which may be one of the folders of an arrangement.
func inBundle(root string, f file) string { return filepath.Base(root) + "/" + f.name }

// from returns the end of a name that begins with one of the folders, or "".
func from(folders []string, name string) string {
	for _, folder := range folders {
		if i := strings.Index("/"+name, "/"+folder); i >= 0 {
			return name[i:]
		}
	}
	return ""
}

func mayHoldObjects(name string) bool {
	return slices.Contains([]string{".json", ".yaml", ".yml"}, strings.ToLower(path.Ext(name)))
}

func isLog(name string) bool {
	return strings.Contains(path.Base(name)+".", ".log.") || path.Base(name) == "logs.txt"
}

// readBundle reads the files of a folder or an archive.
func (c *collection) readBundle(root string, files []file) error {
	l, isKnown := arrangementOf(root, files)
	visited := map[string]bool{}
	for _, f := range files {
		name := from(l.folders, inBundle(root, f))
		var describe func([]byte)
		if l.describe != nil {
			describe = l.describe(c, inBundle(root, f))
		}
		if f.read == nil || describe == nil && (!mayHoldObjects(f.name) || isKnown && name == "") {
			if isLog(f.name) {
				c.logs = append(c.logs, f.name)
			} else {
				c.dump.Skipped = append(c.dump.Skipped, f.name)
			}
			continue
		}
		data, err := f.read()
		if err != nil {
			return err
		}
		if describe != nil {
			describe(data)
			continue
		}
		reader := &fileReader{collection: c, file: filepath.Join(root, filepath.FromSlash(f.name))}
		if l.prepare != nil {
			l.prepare(reader, name)
		}
		switch err := reader.read(data); {
		case errors.Is(err, errForeign), errors.Is(err, errScenario), err == nil && !reader.recognised:
			c.dump.Skipped = append(c.dump.Skipped, f.name)
		case err != nil:
			return err
		}
		for part := range strings.SplitSeq(strings.TrimSuffix(name, path.Ext(name)), "/") {
			visited[part] = visited[part] || strings.Contains(name, "pods") || strings.HasPrefix(name, "yamls/namespaced/")
		}
	}
	if isKnown {
		c.addUnvisited(visited)
		c.dump.Partial = l.partial
	}
	return nil
}

// addUnvisited adds a gap for each namespace that a bundle has, but in which its tool has not looked for pods.
func (c *collection) addUnvisited(visited map[string]bool) {
	for id := range c.objects { //sim:unordered it fills a set
		gap, forbidden := Gap{Kind: api.Pods.Kind, Namespace: id.name}, Gap{Kind: api.Pods.Kind, Namespace: id.name, Forbidden: true}
		if id.kind == api.Namespaces.GroupKind() && !visited[id.name] && !c.gaps[forbidden] {
			c.addGap(gap)
		}
	}
}
