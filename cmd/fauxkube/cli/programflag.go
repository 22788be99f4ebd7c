package cli

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/foreign"
)

// programFlag is --program.
type programFlag struct{}

func (programFlag) String() string { return "" }

func (programFlag) Type() string { return "stringArray" }

func (programFlag) Set(value string) error {
	image, file, _ := strings.Cut(value, "=")
	return foreign.RegisterProgram(image, file)
}
