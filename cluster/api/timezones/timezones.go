// Package timezones knows the rules of the world's time zones. They are part of the program, so that a run is the same on every
// machine: time.LoadLocation would ask the host first.
package timezones

import (
	"archive/zip"
	"bytes"
	_ "embed"
	"errors"
	"io/fs"
	"time"
)

// rules is lib/time/zoneinfo.zip of the Go distribution: the IANA time zone database, which is in the public domain. To update
// it, unpack the file of a newer one and pack it again with zip -9, because Go does not compress it.
//
//go:embed zoneinfo.zip
var rules []byte

// Load returns a time zone by its name in the IANA database, such as Europe/Berlin. "" is UTC.
func Load(name string) (*time.Location, error) {
	if name == "" || name == "UTC" {
		return time.UTC, nil
	}
	archive, err := zip.NewReader(bytes.NewReader(rules), int64(len(rules)))
	if err != nil {
		return nil, err
	}
	data, err := fs.ReadFile(archive, name)
	if err != nil {
		return nil, errors.New("unknown time zone " + name)
	}
	return time.LoadLocationFromTZData(name, data)
}
