package cli_test

import (
	"os"

	"github.com/fauxkube/fauxkube/cluster/scheduler/adapter"
	"github.com/fauxkube/fauxkube/cluster/scheduler/adapter/example"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/cli"
)

// This is the whole main function of a program that has all commands of fauxkube and one more scheduler plugin.
func ExampleMain() {
	os.Exit(cli.Main(cli.WithPlugin(example.Name, adapter.Factory(example.New))))
}
