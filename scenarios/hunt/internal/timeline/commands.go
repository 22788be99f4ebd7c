package timeline

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	cli "github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// Drains reports whether one of the commands drains a node.
func Drains(k scenarios.Kubectl) bool {
	return slices.ContainsFunc(k.Commands, func(line string) bool { return cli.Scan(line).Verb == "drain" })
}

// Patient returns kubectl commands with more time.
func Patient(k scenarios.Kubectl, more time.Duration) scenarios.Kubectl {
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
