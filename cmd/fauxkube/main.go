package main

import (
	"os"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/cli"
)

func main() {
	os.Exit(cli.Main())
}
