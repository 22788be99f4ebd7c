package settings

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

// Component is the configuration of a component.
type Component interface {
	// AddFlags binds every field to its upstream name. The present values become the flags' defaults.
	AddFlags(*pflag.FlagSet)
	// Validate checks what depends on several fields. Its error is an *Error.
	Validate() error
}

// ErrUnknown is returned for a name that the component doesn't have.
var ErrUnknown = errors.New("unknown setting")

// Error is a value that a component refuses.
type Error struct {
	Name, Problem string
}

func (e *Error) Error() string { return e.Name + ": " + e.Problem }

// Errorf returns an *Error about the setting of a name.
func Errorf(name, format string, args ...any) error {
	return &Error{name, fmt.Sprintf(format, args...)}
}

// Flags returns the settings of a component by name.
func Flags(c Component) *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.AddFlags(flags)
	return flags
}

// Set changes one setting. The error is ErrUnknown, or an *Error.
func Set(c Component, name, value string) error {
	flag := Flags(c).Lookup(name)
	if flag == nil {
		return ErrUnknown
	}
	if err := flag.Value.Set(value); err != nil {
		return &Error{name, err.Error()}
	}
	return nil
}

// Difference is a setting that is not at its default.
type Difference struct {
	Name, Value, Default string
}

// Differences lists what distinguishes a component's settings from the defaults, sorted by name.
func Differences(c, defaults Component) []Difference {
	var all []Difference
	usual := Flags(defaults)
	Flags(c).VisitAll(func(f *pflag.Flag) {
		if otherwise := usual.Lookup(f.Name).Value.String(); f.Value.String() != otherwise {
			all = append(all, Difference{f.Name, f.Value.String(), otherwise})
		}
	})
	return all
}

// Timer returns the length of a setting's value, and whether it is a time: a duration, or a number of seconds.
func Timer(name, value string) (time.Duration, bool) {
	if strings.HasSuffix(strings.ToLower(name), "seconds") {
		value += "s"
	}
	length, err := time.ParseDuration(value)
	return length, err == nil && value != "0"
}
