package accuracy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// Recording is one run of the real programs with one cluster.
type Recording struct {
	// Machine and Programs say what was measured.
	Machine  string `json:"machine"`
	Cores    int    `json:"cores"`
	Programs string `json:"programs"`
	// FsyncP50 and FsyncP99 are the times that appending to a file and flushing it took in etcd's folder.
	FsyncP50 float64  `json:"fsyncP50Millis"`
	FsyncP99 float64  `json:"fsyncP99Millis"`
	Results  []Result `json:"results"`
}

// Append adds the recording to a file, as a line of JSON.
func (r Recording) Append(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(r), file.Close())
}

// Read returns the recordings in a file.
func Read(path string) (all []Recording, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	for lines := json.NewDecoder(bytes.NewReader(data)); ; {
		var r Recording
		if err := lines.Decode(&r); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, len(all)+1, err)
		}
		all = append(all, r)
	}
}
