package steps

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Rebase puts a folder in front of the relative paths in an action, which may be nil. It may change what the action points to. Every
// kind of step that names a file needs a case here.
func Rebase(do format.Action, folder string) format.Action {
	if folder == "." {
		return do
	}
	rebase := func(paths ...*string) {
		for _, path := range paths {
			if *path != "" {
				*path = folders.From(folder, *path)
			}
		}
	}
	switch do := do.(type) {
	case Kubectl:
		for i, line := range do.Commands {
			do.Commands[i] = rebaseCommand(line, folder)
		}
	case Nodes:
		if p := do.Add; p != nil {
			rebase(&p.Kubelet.Stages, &p.KubeletConfiguration.Path, &p.KubeProxyConfiguration.Path)
		}
	case Requests:
		if do.Trace != nil {
			rebase(&do.Trace.File)
		}
	case Chaos:
		rebase(&do.File)
		return do
	case Etcd:
		rebase(&do.SnapshotSave, &do.Restore)
		return do
	case Jobs:
		if rebase(&do.Trace); traces.Shipped(do.Columns) == nil {
			rebase(&do.Columns)
		}
		return do
	case Helm:
		rebase(&do.Chart)
		for i := range do.Values {
			rebase(&do.Values[i])
		}
		return do
	}
	return do
}

func rebaseCommand(line, folder string) string {
	for _, flag := range slices.Backward(kubectl.Scan(line).Flags("filename", "kustomize")) {
		paths := []string{flag.Value}
		if flag.Name == "filename" {
			paths = strings.Split(flag.Value, ",")
		}
		for i, path := range paths {
			if path != "" && path != "-" && !strings.Contains(path, "://") {
				paths[i] = folders.From(folder, path)
			}
		}
		value := strings.Join(paths, ",")
		if strings.ContainsAny(value, " \t\n'\"") {
			value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
		}
		line = line[:flag.Start] + flag.Prefix + value + line[flag.End:]
	}
	return line
}
