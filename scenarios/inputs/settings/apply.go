package settings

import (
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/configs"
)

// Apply changes a component's settings as given, in order. kind is the program whose arguments they are, or the kind of
// configuration. Errors are *format.Error, all that were found joined.
func Apply(kind string, c settings.Component, given []format.Setting) error {
	var problems []error
	for i := range given {
		s := &given[i]
		var refused *settings.Error
		switch err := settings.Set(c, s.Name, s.Value); {
		case errors.Is(err, settings.ErrUnknown):
			problems = append(problems, s.Errorf("%s", configs.Unsupported(kind, c, s.Name)))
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
