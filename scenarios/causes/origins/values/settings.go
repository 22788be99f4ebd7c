package values

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// SettingEdit is the change of one setting, such as a probe, a limit or a label.
type SettingEdit struct {
	Setting        string
	Added, Removed []Leaf
}

// bookkeeping are the settings that kubectl and the API server change along with others.
var bookkeeping = []string{
	"annotations." + corev1.LastAppliedConfigAnnotation,
	"annotations.deployment.kubernetes.io/revision",
	"annotations.deprecated.daemonset.template.generation",
}

// BySetting groups the leaves that have changed.
func BySetting(added, removed []Leaf) (all []SettingEdit) {
	for n, l := range slices.Concat(added, removed) {
		setting := settingOf(l.Path)
		i := slices.IndexFunc(all, func(e SettingEdit) bool { return e.Setting == setting })
		if i < 0 {
			i = len(all)
			all = append(all, SettingEdit{Setting: setting})
		}
		if n < len(added) {
			all[i].Added = append(all[i].Added, l)
		} else {
			all[i].Removed = append(all[i].Removed, l)
		}
	}
	return slices.DeleteFunc(all, func(e SettingEdit) bool { return slices.Contains(bookkeeping, e.Setting) })
}

// settingOf returns the setting that a path belongs to. Each entry of some maps is a setting of its own.
func settingOf(path string) string {
	path = ShortPath(path)
	field, _, _ := strings.Cut(path, ".")
	if slices.Contains([]string{"annotations", "labels", "resources", "data", "hard"}, field) {
		return path
	}
	return field
}
