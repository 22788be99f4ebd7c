package cli

import (
	"fmt"
	"os"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// createPrivate is create for a file that can contain the values of Secrets. End it with commitPrivate.
func (a *app) createPrivate(flag, path string) (*output, error) {
	o, err := a.create(flag, path)
	if err != nil || !o.replaces() {
		return o, err
	}
	if err := o.restrict(); err != nil {
		o.discard()
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return o, nil
}

// secretsWarning returns the sentence that goes with a private output after it has been written.
func (o *output) secretsWarning() string {
	if info, err := os.Stat(o.path); err == nil && info.Mode() == outfile.PrivateMode {
		return "It can contain the values of Secrets, so only you can read it (mode 0600)."
	}
	return "It can contain the values of Secrets."
}
