package podnetwork

import (
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// The causes of failed requests. Errors wrap one of them and say more.
var (
	ErrNoEndpoints = errors.New("no endpoints")
	ErrTimeout     = errors.New("timed out")
	ErrRefused     = runtime.ErrRefused
	ErrNoHost      = runtime.ErrNoHost
	ErrReset       = runtime.ErrReset
)

// explain adds the address to an error. Few errors are ever printed, so the text is built on demand.
func explain(err error, address string, port int32) error { return &addressError{err, address, port} }

type addressError struct {
	err     error
	address string
	port    int32
}

func (e *addressError) Error() string { return fmt.Sprintf("%s:%d: %v", e.address, e.port, e.err) }
func (e *addressError) Unwrap() error { return e.err }
