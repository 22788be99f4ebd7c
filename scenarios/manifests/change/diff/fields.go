package diff

import (
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// Field is a field whose value differs between the versions.
type Field struct {
	Path string `json:"path"`
	// Old and New are empty where the field is absent. Texts that may be secret are masked.
	Old string `json:"old,omitempty"`
	New string `json:"new,omitempty"`
	// Setting is empty unless only an application reads the value. It is then a short name, such as that of a variable.
	Setting string `json:"setting,omitempty"`
}

var (
	isVariable = regexp.MustCompile(`ontainers\[\]\.env\[\]\.(name|value)$`).MatchString
	isArgument = regexp.MustCompile(`ontainers\[\]\.(args|command|workingDir)$`).MatchString
	// isCall matches what a probe, a hook or a port asks of a program.
	isCall = regexp.MustCompile(`\.(exec\.command|httpGet\.path|containerPort)$`).MatchString
	// isPermission matches what limits a program. Only the program shows whether it works within these limits.
	isPermission = regexp.MustCompile(`\.securityContext\.|\.automountServiceAccountToken$|\.volumeMounts\[.*\]\.readOnly$`).MatchString
	isData       = regexp.MustCompile(`^(data|stringData|binaryData)\b`).MatchString
	isAnnotation = regexp.MustCompile(`^metadata\.annotations[.\[]`).MatchString
	isOfTool     = regexp.MustCompile(`^(argocd\.argoproj\.io|(kustomize|helm)\.toolkit\.fluxcd\.io|helm\.sh)/`).MatchString
	// isVersion and isLocation match the fields of Flux and Argo CD that say what is deployed, and where.
	isLocation = regexp.MustCompile(`^spec\.((source\.)?path|\w+Namespace|releaseName|destination\.namespace)$`).MatchString
	isVersion  = regexp.MustCompile(`^spec\.(chart\.spec\.(chart|version)|ref\.\w+|source(s\[\])?\.(chart|targetRevision))$`).MatchString
	// isVersionLabel matches the labels that charts change on all their objects.
	isVersionLabel = regexp.MustCompile(`^metadata\.labels(\.chart|\[helm\.sh/chart\]|\[app\.kubernetes\.io/version\])$`).MatchString
)

func (c *comparison) add(at path, old, present any) {
	f := Field{Path: c.secrets.Redact(at.shown), Old: c.show(at, old), New: c.show(at, present)}
	isFreeText := f.Old == freetext.Mask || f.New == freetext.Mask
	switch {
	case isVariable(at.general):
		f.Setting = c.secrets.Redact(at.within)
	case isCall(at.general) && present != nil:
		f.Setting = nameOfCall(at)
	case isPermission(at.general) && at.last != "runAsNonRoot":
		f.Setting = c.secrets.Redact(nameOfPermission(at))
	case isArgument(at.general), isData(at.general), isAnnotation(at.general) && isFreeText && !isOfTool(at.last):
		f.Setting = c.secrets.Redact(at.last)
	}
	c.fields = append(c.fields, f)
}

var securitySetting = regexp.MustCompile(`\.securityContext\.(\w+)`)

// nameOfPermission returns a name such as sysctls for all fields below it.
func nameOfPermission(at path) string {
	if match := securitySetting.FindStringSubmatch(at.general); match != nil {
		return match[1]
	}
	return at.last
}

var callerOf = regexp.MustCompile(`\w+Probe|preStop|postStart`).FindString

func nameOfCall(at path) string { return strings.TrimSpace(callerOf(at.general) + " " + at.last) }

// show returns a value of JSON as a report may have it.
func (c *comparison) show(at path, value any) string {
	var text string
	switch value := value.(type) {
	case nil:
		return ""
	case mapping:
		if len(value) == 0 {
			return "{}"
		}
		return "{…}"
	case []any:
		var elements []string
		for _, element := range value {
			elements = append(elements, c.show(at.element(""), element))
		}
		return "[" + strings.Join(slices.Compact(elements), ", ") + "]"
	case string:
		text = value
	}
	if text == "" {
		text = encode(value)
	}
	_, isSwitch := value.(bool)
	isPublic := isSwitch || isVersion(at.general) || isLocation(at.general) && isToolGroup(c.ref.Group)
	if isData(at.general) || !isPublic && freetext.IsFree(c.ref.Group, c.ref.Kind, at.general, text) {
		return freetext.Mask
	}
	return c.secrets.Redact(text)
}

func isToolGroup(group string) bool {
	return group == "argoproj.io" || strings.HasSuffix(group, ".toolkit.fluxcd.io")
}

// HasOnlySettings reports whether the simulation reads none of the changed values of an object.
func HasOnlySettings(o *Object) bool {
	isRead := func(f Field) bool { return f.Setting == "" && !isVersionLabel(f.Path) }
	return len(settingsOf(o.Fields)) > 0 && !slices.ContainsFunc(o.Fields, isRead)
}

var isOfVersion = regexp.MustCompile(`metadata\.labels(\.chart|\[helm\.sh/chart\]|\[app\.kubernetes\.io/version\])$`).MatchString

// HasOnlyNewVersion reports whether only the labels with a chart's version differ, in an object or in its pods.
func HasOnlyNewVersion(o *Object) bool {
	return len(o.Fields) > 0 && !slices.ContainsFunc(o.Fields, func(f Field) bool { return !isOfVersion(f.Path) || f.Old == "" })
}

// hasOnlyVersionLabels reports whether an object has changed only because its chart has a new version.
func hasOnlyVersionLabels(o *Object) bool {
	return len(o.Fields) > 0 && !slices.ContainsFunc(o.Fields, func(f Field) bool { return !isVersionLabel(f.Path) })
}

func settingsOf(fields []Field) (names []string) {
	for _, f := range fields {
		if f.Setting != "" && !slices.Contains(names, f.Setting) {
			names = append(names, f.Setting)
		}
	}
	return names
}

var isImmutableVersion = regexp.MustCompile(`^spec\.(selector|volumeClaimTemplates).*(\.chart|/chart\]|/version\])$`).MatchString

// HasImmutableVersion reports whether a chart's version has changed in a selector or in the template of a claim.
func HasImmutableVersion(o *Object) bool {
	return slices.ContainsFunc(o.Fields, func(f Field) bool { return isImmutableVersion(f.Path) })
}
