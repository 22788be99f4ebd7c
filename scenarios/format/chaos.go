package format

import (
	"errors"

	"go.yaml.in/yaml/v3"
)

// DecodeChaos reads the chaos documents in a file, as Chaos Mesh reads them. Errors are *Error; several are joined.
func DecodeChaos(file string, data []byte) ([]*Chaos, error) {
	var all []*Chaos
	var problems []error
	err := eachDocument(file, Text(data), func(n *yaml.Node) error {
		c := &Chaos{}
		if err := DecodeStrict(file, "", n, c); err != nil {
			problems = append(problems, err)
			return nil
		}
		if c.File != "" {
			problems = append(problems, &Error{File: file, Line: c.Line, Field: "file", What: "a chaos document names no other file"})
		}
		all = append(all, c)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(all)+len(problems) == 0 {
		return nil, &Error{File: file, What: "there is no chaos document in it"}
	}
	return all, errors.Join(problems...)
}
