package project

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sort"
	"strings"

	"github.com/invopop/jsonschema"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// The names of the file and of its schema, and its kind.
const (
	FileName   = "fauxkube.yaml"
	SchemaName = "fauxkube.schema.json"
	Kind       = "Project"
)

// Project is the content of the file.
type Project struct {
	APIVersion string       `json:"apiVersion"`
	Kind       string       `json:"kind"`
	Targets    []Target     `json:"targets,omitempty" jsonschema_description:"What fauxkube drill tries. Each target is deployed to a cluster of its own."`
	Suites     Paths        `json:"suites,omitempty" jsonschema_description:"The scenarios that fauxkube test runs: files or folders."`
	Levels     Levels       `json:"levels,omitempty" jsonschema_description:"A level for each code of findings and notes. See fauxkube help codes."`
	Accept     []Acceptance `json:"accept,omitempty" jsonschema_description:"Known weaknesses of workloads, in all targets."`

	Discover *Discovery `json:"discover,omitempty" jsonschema_description:"With --from, also check what fauxkube init would list today."`

	// File is the path of the file from the current folder.
	File string `json:"-"`
	// Idle are the folders of manifests without a workload that the search has found. They are not drilled, but targets may use their
	// objects.
	Idle []Target `json:"-"`
	// unreadable is the error that prevented decoding an old version of the file, or nil.
	unreadable error
	// absent are the paths that ReadChanged has not found.
	absent []absentPath
}

// Target is one deployment. Its fields stand for the flags of drill.
type Target struct {
	Name                 string            `json:"name" jsonschema_description:"The name in results. With --from, it identifies the target in both versions."`
	Files                Paths             `json:"files,omitempty" jsonschema_description:"Files and folders of manifests, as with -f."`
	Recursive            bool              `json:"recursive,omitempty" jsonschema_description:"Also read the subfolders of files, as with -R."`
	Kustomize            Paths             `json:"kustomize,omitempty" jsonschema_description:"Folders with a kustomization, as with -k."`
	Chart                string            `json:"chart,omitempty" jsonschema_description:"The folder or .tgz file of a Helm chart."`
	Values               Paths             `json:"values,omitempty" jsonschema_description:"Files with values for the chart. A later one takes precedence."`
	Release              string            `json:"release,omitempty" jsonschema_description:"The name of the release. The default is that of the chart."`
	Namespace            string            `json:"namespace,omitempty" jsonschema_description:"The namespace of objects that name none."`
	CreateNamespaces     bool              `json:"createNamespaces,omitempty" jsonschema_description:"Create the namespaces that no manifest creates."`
	Retry                bool              `json:"retry,omitempty" jsonschema_description:"Apply the manifests again while a webhook cannot be called."`
	Sources              map[string]string `json:"sources,omitempty" jsonschema_description:"The folder for each repository or chart that Argo CD or Flux reads."`
	SkipSources          []string          `json:"skipSources,omitempty" jsonschema_description:"Sources and applications to leave out, or remote for all that is not local."`
	Stubs                Paths             `json:"stubs,omitempty" jsonschema_description:"Files with stubs for what the manifests need from outside, as --stubs writes them."`
	Cluster              string            `json:"cluster,omitempty" jsonschema_description:"The file or folder of the cluster to deploy to, as with --cluster."`
	Prune                string            `json:"prune,omitempty" jsonschema_description:"With cluster: the label selector of the objects that are deleted if the manifests lack them, or all."`
	Nodes                int               `json:"nodes,omitempty" jsonschema:"minimum=1" jsonschema_description:"The number of nodes, without cluster."`
	Kubernetes           string            `json:"kubernetes,omitempty" jsonschema_description:"The version of Kubernetes, such as \"1.34\"."`
	ExternalControlPlane bool              `json:"externalControlPlane,omitempty" jsonschema_description:"Simulate a managed control plane, whose hosts are not Nodes."`
	CSIDrivers           []string          `json:"csiDrivers,omitempty" jsonschema_description:"The CSI drivers that the StorageClasses need."`
	Operators            string            `json:"operators,omitempty" jsonschema_description:"The file that says what operators do with their pods, as with --operators."`
	AllowEmpty           bool              `json:"allowEmpty,omitempty" jsonschema_description:"Let the target pass without a workload."`
	Strict               bool              `json:"strict,omitempty" jsonschema_description:"Drill this target as with --strict."`
	Levels               Levels            `json:"levels,omitempty" jsonschema_description:"Levels for this target. They take precedence over those of the project."`
	Accept               []Acceptance      `json:"accept,omitempty" jsonschema_description:"What is accepted in this target."`

	// Search is what the search for targets knows about this one.
	Search Search `json:"-"`
}

// Acceptance allows one thing that would be a finding. It has one of Workload, Inactive, Unready, Deleted, Recreated and Code.
type Acceptance struct {
	Workload string `json:"workload,omitempty" jsonschema_description:"A workload with a known weakness, as the drill's table names it. It can have wildcards."`
	Trial    string `json:"trial,omitempty" jsonschema_description:"With workload: the kind of trial, such as NodeLoss."`
	Harm     string `json:"harm,omitempty" jsonschema_description:"With workload: the worst harm that is accepted, such as outage."`
	Lowest   int    `json:"lowest,omitempty" jsonschema_description:"With workload: the number of replicas that must go on serving."`
	Inactive string `json:"inactive,omitempty" jsonschema_description:"A kind whose objects are allowed although they are not simulated."`
	Unready  string `json:"unready,omitempty" jsonschema_description:"Objects that may stay unready, as KIND/NAMESPACE/NAME with wildcards."`
	Reason   string `json:"reason" jsonschema_description:"Why this is accepted."`

	Deleted   string `json:"deleted,omitempty" jsonschema_description:"An object that this change may destroy, as KIND/NAMESPACE/NAME."`
	Recreated string `json:"recreated,omitempty" jsonschema_description:"An object that you delete before this change is deployed."`

	Code   string `json:"code,omitempty" jsonschema_description:"The code of a rule that needs no run, to accept one of its findings."`
	Object string `json:"object,omitempty" jsonschema_description:"With code: the object of the finding, as KIND/NAMESPACE/NAME."`
	Part   string `json:"part,omitempty" jsonschema_description:"With code: the part of that object, as the finding prints it."`

	Line int `json:"-"`
}

// Paths are relative to the file. A single one need not be in a list.
type Paths []string

// JSONSchema says how paths are written.
func (Paths) JSONSchema() *jsonschema.Schema {
	path := &jsonschema.Schema{Type: "string"}
	return &jsonschema.Schema{OneOf: []*jsonschema.Schema{path, {Type: "array", Items: path}}}
}

// JSONSchema lists the codes and their levels.
func (Levels) JSONSchema() *jsonschema.Schema {
	codes, levels := &jsonschema.Schema{}, &jsonschema.Schema{Enum: []any{Fail, Warn, Off}}
	for _, code := range reports.Codes() {
		codes.Enum = append(codes.Enum, code)
	}
	return &jsonschema.Schema{Type: "object", PropertyNames: codes, AdditionalProperties: levels}
}

// Schema returns the JSON Schema of the file, for editors.
func Schema() []byte {
	schema := (&jsonschema.Reflector{ExpandedStruct: true, Anonymous: true}).Reflect(&Project{})
	schema.Title = "Fauxkube project"
	schema.Properties.Value("apiVersion").Const = format.APIVersion
	schema.Properties.Value("kind").Const = Kind
	text, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("project: the schema cannot be encoded: %v", err))
	}
	return append(text, '\n')
}

// Path converts a path that is relative to the file into one that is relative to the current folder. An empty path stays empty.
func (p *Project) Path(path string) string {
	if path == "" {
		return ""
	}
	path = filepath.Join(filepath.Dir(p.File), filepath.FromSlash(path))
	if strings.HasPrefix(path, "-") { // It must not be taken for standard input.
		return "." + string(filepath.Separator) + path
	}
	return path
}

// Paths is Path for several paths.
func (p *Project) Paths(paths []string) (all []string) {
	for _, path := range paths {
		all = append(all, p.Path(path))
	}
	return all
}

// Target returns the target with a name, or nil.
func (p *Project) Target(name string) *Target {
	if i := slices.IndexFunc(p.Targets, func(t Target) bool { return t.Name == name }); i >= 0 {
		return &p.Targets[i]
	}
	return nil
}

// Predecessor returns the entry that a target had in an old version of the file. That is the entry with the same name. Failing that, it
// is one whose name is gone, and that shares a chart, kustomization or file with the target. The result may be nil, and so may old.
func (p *Project) Predecessor(t *Target, old *Project) *Target {
	if old == nil {
		return nil
	}
	if same := old.Target(t.Name); same != nil {
		return same
	}
	isShared := func(path string) bool { return path != "" && slices.Contains(t.Origins(), path) }
	for i := range old.Targets {
		if other := &old.Targets[i]; p.Target(other.Name) == nil && slices.ContainsFunc(other.Origins(), isShared) {
			return other
		}
	}
	return nil
}

// Removed returns the targets of an old version that have no successor, and that have lost files. old may be nil.
func (p *Project) Removed(old *Project) (all []*Target) {
	isGone := func(path string) bool {
		names, err := os.ReadDir(p.Path(path))
		return path != "" && (!exists(p.Path(path)) || err == nil && len(names) == 0)
	}
	for i := 0; old != nil && i < len(old.Targets); i++ {
		t := &old.Targets[i]
		hasLostFiles := t.Search.Emptied || slices.ContainsFunc(slices.Concat(t.Origins(), []string(t.Values)), isGone)
		if hasLostFiles && !p.continues(t, old) {
			all = append(all, t)
		}
	}
	return all
}

// continues reports whether a target of an old version has a successor.
func (p *Project) continues(t *Target, old *Project) bool {
	return slices.ContainsFunc(p.Targets, func(present Target) bool { return p.Predecessor(&present, old) == t })
}

// IsTest reports whether the values of a target are only for testing its chart. Nothing is deployed with them.
func (t *Target) IsTest() bool {
	return len(t.Values) > 0 && path.Dir(t.Values[0]) == path.Join(t.Chart, "ci")
}

// Origins returns the paths from which the target's manifests are built: its files, its kustomizations and its chart.
func (t *Target) Origins() []string {
	return slices.DeleteFunc(slices.Concat(t.Files, t.Kustomize, []string{t.Chart}), func(path string) bool { return path == "" })
}

// LevelsOf returns the levels that apply to a target.
func (p *Project) LevelsOf(t *Target) Levels {
	levels := Levels{}
	maps.Copy(levels, p.Levels)
	maps.Copy(levels, t.Levels)
	return levels
}

// Settings returns a text that is equal in two versions of the file if they say the same about a target. It is empty if there is
// no such target.
func (p *Project) Settings(name string) string {
	t := p.Target(name)
	if t == nil {
		return ""
	}
	whole := *t
	whole.Levels, whole.Accept = p.LevelsOf(t), slices.Concat(t.Accept, p.Accept)
	text, _ := json.Marshal(whole) // It has only plain values.
	return string(text)
}

// Weaknesses returns the accepted weaknesses of a target's workloads. An entry for the deployment of a change counts only in the change
// that adds it. old may be nil.
func (p *Project) Weaknesses(t *Target, old *Project) (*drill.Accepted, error) {
	var earlier []Acceptance
	if old != nil {
		earlier = old.Accept
	}
	if before := p.Predecessor(t, old); before != nil {
		earlier = slices.Concat(before.Accept, earlier)
	}
	isSpent := func(entry Acceptance) bool {
		countsOnce := entry.Trial == "Change" || entry.Deleted+entry.Recreated+entry.Code != ""
		return countsOnce && slices.ContainsFunc(earlier, func(other Acceptance) bool {
			other.Line = entry.Line
			return other == entry
		})
	}
	return parseWeaknesses(p.File, slices.DeleteFunc(slices.Concat(t.Accept, p.Accept), isSpent))
}

// parseWeaknesses converts entries of accept by way of the format of --accept. Each entry keeps its line number, because the drill's
// messages refer to it.
func parseWeaknesses(file string, entries []Acceptance) (*drill.Accepted, error) {
	sort.SliceStable(entries, func(i, j int) bool { return entries[i].Line < entries[j].Line })
	text, line := []byte(`{"accept": [`), 1
	for _, entry := range entries {
		if entry.Workload+entry.Deleted+entry.Recreated+entry.Code == "" {
			continue
		}
		data, _ := json.Marshal(entry) // It has only plain values.
		text = fmt.Appendf(text, "%s%s,", strings.Repeat("\n", entry.Line-line), data)
		line = entry.Line
	}
	return drill.ParseAccepted(file, append(text, "]}"...))
}
