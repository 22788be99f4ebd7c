// Package demo has the scenario of `make demo`, with which the README begins.
package demo

import _ "embed"

// Path is where the scenario is in the repository.
const Path = "scenarios/demo/demo.yaml"

// Scenario is the content of that file.
//
//go:embed demo.yaml
var Scenario []byte
