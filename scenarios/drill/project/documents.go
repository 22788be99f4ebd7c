package project

import (
	"bytes"
	"errors"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// head has the few fields that discovery reads from a YAML document, which may be an object, a kustomization or a Chart.yaml.
type head struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string
	Metadata   struct{ Name, Namespace string }
	Spec       struct {
		Path, Schedule string
		Source         struct{ Path string }
		Sources        []struct{ Path string }
		Selector       *struct{}
		Suspend        bool
		DependsOn      []dependency `yaml:"dependsOn"`
	}

	Resources, Bases, Components, Generators, Transformers []string
	StrategicPatches                                       []string `yaml:"patchesStrategicMerge"`
	Patches                                                []struct{ Path string }

	Name, Version, Type string
	Dependencies        []dependency
}

type dependency struct{ Name, Alias, Version, Repository string }

type objectKey struct{ kind, namespace, name string }

func (h head) key() objectKey {
	return objectKey{h.Kind, h.Metadata.Namespace, h.Metadata.Name}
}

// ofOtherProgram matches the API versions of files that look like objects, but configure a program.
var ofOtherProgram = regexp.MustCompile(
	`^(skaffold|(backstage|k3d|eksctl|(cli|chainsaw)\.kyverno|(kops|kubeadm|.*\.config)\.k8s)\.io|viaduct\.ai)/`)

func (h head) isObject() bool {
	return (h.Metadata.Name != "" || strings.HasSuffix(h.Kind, "List")) && !ofOtherProgram.MatchString(h.APIVersion)
}

// isWorkload is false for most patches, which lack the required fields.
func (h head) isWorkload() bool {
	isWhole := h.Spec.Selector != nil || h.Spec.Schedule != "" || h.Kind == "Job" || h.Kind == "Pod"
	return isWhole && slices.Contains(workloadKinds, h.Kind)
}

// deploysOthers reports whether the object makes Argo CD or Flux deploy a source.
func (h head) deploysOthers() bool {
	return strings.HasPrefix(h.APIVersion, "argoproj.io/") && strings.HasPrefix(h.Kind, "Application") ||
		strings.Contains(h.APIVersion, "fluxcd.") && slices.Contains([]string{"Kustomization", "FluxInstance"}, h.Kind)
}

// deploysFolder reports whether the object is an Application with a source in a folder.
func (h head) deploysFolder(folder string) bool {
	isIt := func(source struct{ Path string }) bool { return source.Path != "" && path.Clean(source.Path) == folder }
	return h.deploysOthers() && (isIt(h.Spec.Source) || slices.ContainsFunc(h.Spec.Sources, isIt))
}

// headsIn returns the documents of a file, as far as they can be decoded.
func headsIn(data []byte) (all []head) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for {
		var document yaml.Node
		if decoder.Decode(&document) != nil {
			return all
		}
		var h head
		_ = document.Decode(&h) // Other kinds have other types for some fields.
		all = append(all, h)
	}
}

// headOf returns the first document of a file.
func (t *Tree) headOf(file string) head {
	return append(headsIn(t.text(file)), head{})[0]
}

// isTemplate reports whether a file only becomes YAML when a program has filled it in.
func isTemplate(data []byte) bool {
	return (bytes.Contains(data, []byte("{{")) || bytes.Contains(data, []byte("{%"))) && isNoYAML(data)
}

var beginsObject = regexp.MustCompile(`(?m)^apiVersion:`)

// isBrokenManifest reports whether a file seems to be a manifest with a syntax error. It belongs to the target of its folder.
func isBrokenManifest(data []byte) bool {
	return beginsObject.Match(data) && isNoYAML(data) && !isTemplate(data)
}

func isNoYAML(data []byte) bool {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for {
		if err := decoder.Decode(new(any)); err != nil {
			return !errors.Is(err, io.EOF)
		}
	}
}
