package fault

import "errors"

// invalidError is a mistake in a fault that only the running cluster shows.
type invalidError struct{ error }

// IsInvalid reports whether an injection has failed because the fault is wrong, as with the unknown failpoint of a program, and not
// because of the state of the cluster.
func IsInvalid(err error) bool { return errors.As(err, new(invalidError)) }
