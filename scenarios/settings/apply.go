package settings

import (
	"embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// lists name everything that a component's arguments or configuration may have upstream, one a line.
//
//go:embed upstream/*.txt
var lists embed.FS

// upstream is one of the lists. Programs that are not part of Kubernetes have none.
func upstream(name string) []string {
	data, err := lists.ReadFile("upstream/" + name + ".txt")
	if err != nil {
		return nil
	}
	return strings.Fields(string(data))
}

// Apply changes a component's settings as given, in order. kind is the program whose arguments they are, or the kind of
// configuration. Errors are *format.Error, all that were found joined.
func Apply(kind string, c settings.Component, given []format.Setting) error {
	var problems []error
	for i := range given {
		s := &given[i]
		var refused *settings.Error
		switch err := settings.Set(c, s.Name, s.Value); {
		case errors.Is(err, settings.ErrUnknown):
			problems = append(problems, s.Errorf("%s", unknown(kind, c, s.Name)))
		case errors.As(err, &refused):
			problems = append(problems, s.Errorf("%s", refused.Problem))
		}
	}
	if len(problems) > 0 {
		return errors.Join(problems...)
	}
	var contradiction *settings.Error
	if errors.As(c.Validate(), &contradiction) {
		return Blame(contradiction, given)
	}
	return nil
}

// Blame says where the setting was given that an error is about.
func Blame(err *settings.Error, given []format.Setting) error {
	for _, s := range slices.Backward(given) {
		if s.Name == err.Name {
			return s.Errorf("%s", err.Problem)
		}
	}
	if len(given) > 0 { // Another one does not fit the default.
		return given[len(given)-1].Errorf("%v", err)
	}
	return err
}

// unknown says why a setting cannot be made.
func unknown(kind string, c settings.Component, name string) string {
	known := upstream(kind)
	if exists(known, name) {
		return fmt.Sprintf("%s has this, but it is not modelled here; `fauxkube list settings` lists what is", kind)
	}
	var modelled []string
	settings.Flags(c).VisitAll(func(f *pflag.Flag) { modelled = append(modelled, f.Name) })
	if known == nil {
		hint := "`fauxkube list settings` lists those that are"
		if near := format.Nearest(name, modelled); near != "" {
			hint = "did you mean " + near + "?"
		}
		return fmt.Sprintf("not a setting of %s that is modelled here; %s", kind, hint)
	}
	if near := format.Nearest(name, modelled); near != "" {
		return fmt.Sprintf("%s has no such setting; did you mean %s?", kind, near)
	}
	if near := format.Nearest(name, known); near != "" {
		return fmt.Sprintf("%s has no such setting; did you mean %s? It is not modelled here either", kind, near)
	}
	return fmt.Sprintf("%s has no such setting; `fauxkube list settings` lists those that are modelled", kind)
}

// exists reports whether a name is in a list, in which NAME.* stands for everything below a name.
func exists(known []string, name string) bool {
	return slices.ContainsFunc(known, func(k string) bool {
		group, isGroup := strings.CutSuffix(k, ".*")
		return k == name || isGroup && (name == group || strings.HasPrefix(name, group+".")) || strings.HasPrefix(k, name+".")
	})
}
