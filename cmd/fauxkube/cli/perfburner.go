package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/benchmark/kubeburner"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// burnerTool runs kube-burner's configurations.
type burnerTool struct {
	app         *app
	options     kubeburner.Options
	environment []string
}

func (*burnerTool) name() string { return "kube-burner" }

func (b *burnerTool) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&b.options.UserData, "user-data", "", "kube-burner: `FILE` with variables for the configuration")
	flags.StringArrayVar(&b.environment, "env", nil, "kube-burner: set a variable for templates, as `NAME=VALUE`; NAME alone copies it from your environment")
	flags.BoolVar(&b.options.AllowMissing, "allow-missing", false, "kube-burner: let the configuration use variables that are not set")
	flags.StringArrayVar(&b.options.Overrides, "override", nil, "kube-burner: override a field of the configuration, as `FIELD=VALUE`, such as jobs.0.qps=50")
	flags.DurationVar(&b.options.Timeout, "timeout", kubeburner.DefaultTimeout, "kube-burner: fail after this `DURATION` of simulated time")
}

// credential matches an override of where and as whom kube-burner connects to a server, which has no effect here.
var credential = regexp.MustCompile(`^metricsEndpoints\.[^=]*\b(token|username|password|endpoint|esServers)\b[^=]*=`)

// withoutSecrets returns the value of a flag as reports may repeat it. Variables often hold passwords, so only their names are shown.
func withoutSecrets(flag, value string) (_ string, shown bool) {
	if flag == "env" {
		value, _, _ = strings.Cut(value, "=")
	}
	return value, flag != "override" || !credential.MatchString(value)
}

func (*burnerTool) recognizes(text []byte) bool { return kubeburner.Recognizes(text) }

func (b *burnerTool) load(path string, _ int) ([]*benchmark.Benchmark, error) {
	options := b.options
	options.Environment = map[string]string{}
	for _, variable := range b.environment {
		name, value, ok := strings.Cut(variable, "=")
		if !ok {
			value, ok = os.LookupEnv(name)
		}
		if !ok || name == "" {
			return nil, fmt.Errorf("--env %s: want NAME=VALUE, or the name of a variable that is set", name)
		}
		options.Environment[name] = value
	}
	confined := planning.Remember(&scenarios.Scenario{File: path, Folders: b.app.folders}, map[string][]byte{}).Read
	options.Read = func(file string) ([]byte, error) {
		if file == path || file == options.UserData { // The user has named these, so they may be anywhere.
			return format.ReadFile(file)
		}
		whole, err := filepath.Abs(file)
		if err != nil {
			return nil, err
		}
		data, err := confined(whole)
		return format.Text(data), err
	}
	loaded, err := kubeburner.Load(path, options)
	if err != nil {
		return nil, err
	}
	return []*benchmark.Benchmark{loaded}, nil
}
