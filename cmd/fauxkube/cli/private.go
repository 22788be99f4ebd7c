package cli

import (
	"fmt"
	"os"
)

// privateMode is the mode of files that can contain the values of Secrets.
const privateMode = 0o600

// createPrivate is create for a file that can contain the values of Secrets. End it with commitPrivate.
func (a *app) createPrivate(flag, path string) (*output, error) {
	o, err := a.create(flag, path)
	if err != nil || !o.replaces() {
		return o, err
	}
	if err := os.Chmod(o.temporary, privateMode); err != nil {
		o.discard()
		return nil, fmt.Errorf("%s: %s cannot be written: %w", flag, path, reason(err))
	}
	return o, nil
}

// commitPrivate is commit. It first restricts an existing file, because commit copies into a file that it cannot replace.
func (o *output) commitPrivate() error {
	if o.replaces() {
		err := ignoreMissing(os.Chmod(o.plain, privateMode))
		if err != nil && os.Rename(o.temporary, o.plain) != nil {
			return fmt.Errorf("%s can contain Secrets, but others cannot be kept from reading it: %w", o.path, reason(err))
		} else if err != nil { // It belonged to another user, and is replaced now.
			o.plain, o.temporary = "", ""
		}
	}
	return o.commit()
}

// secretsWarning returns the sentence that goes with a private output after it has been written.
func (o *output) secretsWarning() string {
	if info, err := os.Stat(o.path); err == nil && info.Mode() == privateMode {
		return "It can contain the values of Secrets, so only you can read it (mode 0600)."
	}
	return "It can contain the values of Secrets."
}
