package timeline

import (
	"slices"
	"time"

	cli "github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Drains reports whether one of the commands drains a node.
func Drains(k steps.Kubectl) bool {
	return slices.ContainsFunc(k.Commands, func(line string) bool { return cli.Scan(line).Verb == "drain" })
}

// Patient returns kubectl commands with more time.
func Patient(k steps.Kubectl, more time.Duration) steps.Kubectl {
	k.Commands = slices.Clone(k.Commands)
	for i, line := range k.Commands {
		for _, flag := range slices.Backward(cli.Scan(line).Flags("timeout")) {
			timeout, err := time.ParseDuration(flag.Value)
			if err == nil && timeout > 0 { // 0 is no timeout at all.
				line = line[:flag.Start] + "--timeout=" + (timeout + more).String() + line[flag.End:]
			}
		}
		k.Commands[i] = line
	}
	return k
}
