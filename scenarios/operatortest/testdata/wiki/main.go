// This is the program of the operator wiki.
package main

import "github.com/fauxkube/fauxkube/scenarios/operatortest/wiki"

func main() { wiki.Main() }
