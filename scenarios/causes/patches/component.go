package patches

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

const (
	kustomization = "kustomization.yaml"
	// The names of all other files of a component begin and end with these.
	filePrefix, fileSuffix = "fix-", ".yaml"
)

// listing is the kustomization of a component.
type listing struct {
	metav1.TypeMeta
	Resources []string `json:"resources"`
	Patches   []entry  `json:"patches"`
}

type entry struct {
	Path   string            `json:"path"`
	Target map[string]string `json:"target"`
}

// extend adds patches to the files of a component. They come last, even if they were listed before, because they were tried on top of
// those in use. Entries whose files were deleted are dropped.
func extend(files map[string][]byte, all []Patch) (err error) {
	if all, err = combine(all); err != nil {
		return err
	}
	// kustomize accepts an empty component only if it has an empty list.
	l := listing{metav1.TypeMeta{APIVersion: "kustomize.config.k8s.io/v1alpha1", Kind: "Component"}, []string{}, []entry{}}
	if err := yaml.Unmarshal(files[kustomization], &l); err != nil {
		return fmt.Errorf("%s: %w", kustomization, err)
	}
	l.Resources = slices.DeleteFunc(l.Resources, func(name string) bool { return files[name] == nil })
	l.Patches = slices.DeleteFunc(l.Patches, func(e entry) bool { return files[e.Path] == nil })
	for _, p := range all {
		name := p.fileName(files)
		comment := fmt.Sprintf("# %s.\n", p.Text)
		if p.Caveat != "" {
			comment += fmt.Sprintf("# Check first: %s.\n", p.Caveat)
		}
		files[name] = signed(name, comment+p.document)
		if p.action != addsBudget {
			l.Patches = append(slices.DeleteFunc(l.Patches, func(e entry) bool { return e.Path == name }), entry{name, p.selector()})
		} else if !slices.Contains(l.Resources, name) {
			l.Resources = append(l.Resources, name)
		}
	}
	text, err := yaml.Marshal(l)
	files[kustomization] = signed(kustomization, string(text))
	return err
}

// selector returns the target as kustomize takes it. Names and namespaces are regular expressions.
func (p Patch) selector() map[string]string {
	target := map[string]string{"kind": p.Target.Kind, "name": regexp.QuoteMeta(p.Target.Name)}
	if p.Target.Group != "" {
		target["group"] = p.Target.Group
	}
	if namespace := p.Target.Namespace; namespace != "" {
		if p.omitsNamespace && namespace != metav1.NamespaceDefault { // For kustomize, an object without a namespace is in default.
			namespace = "(" + namespace + "|default)"
		}
		target["namespace"] = namespace
	}
	return target
}

// isIn reports whether a file has the same patch, or adds a budget of the same name, which kustomize would refuse to add twice.
func (p Patch) isIn(file []byte) bool {
	document := []byte(p.document)
	if p.action != addsBudget {
		return bytes.HasSuffix(file, append([]byte(".\n"), document...))
	}
	var a, b metav1.PartialObjectMetadata
	return yaml.Unmarshal(file, &a) == nil && yaml.Unmarshal(document, &b) == nil && a.Name == b.Name && a.Namespace == b.Namespace
}

var unsafeInName = regexp.MustCompile(`[^a-z0-9]+`)

func (p Patch) fileName(taken map[string][]byte) string {
	const longest = 120 // File systems allow 255 bytes.
	stem := unsafeInName.ReplaceAllString(p.Target.String(), "-")
	stem = filePrefix + stem[:min(len(stem), longest)] + "-" + string(p.action)
	name := stem + fileSuffix
	for i := 2; taken[name] != nil && !p.isIn(taken[name]); i++ {
		name = fmt.Sprintf("%s-%d%s", stem, i, fileSuffix)
	}
	return name
}

// signed puts a checksum before the text of a file. Write knows by it that nobody has edited or renamed the file.
func signed(name, text string) []byte {
	sum := sha256.Sum256([]byte(name + "\n" + text))
	return fmt.Appendf(nil, "# Written by fauxkube drill; checksum %x\n%s", sum[:6], text)
}
