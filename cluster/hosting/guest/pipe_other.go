//go:build !unix

package guest

import (
	"errors"
	"io"
)

// takeStandardFiles fails, because built programs need Linux.
func takeStandardFiles() (io.Reader, io.Writer, error) { return nil, nil, errors.ErrUnsupported }
