package cli

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/serve"
)

// controller-runtime's envtest starts the programs kube-apiserver, etcd and kubectl from the folder KUBEBUILDER_ASSETS. Here all of them
// are links to this program, which looks at the name that it was called by.

// The folders that the links are in: the second one is for clusters with controllers and nodes.
const (
	assetsBare = "envtest"
	assetsFull = "envtest-controllers"
)

// standIns are the programs that this one can take the place of.
var standIns = map[string]func(a *app, args []string) error{
	"kube-apiserver": (*app).standInAPIServer,
	"etcd":           (*app).standInEtcd,
	"kubectl":        (*app).standInKubectl,
}

func (a *app) envtestCommand() *cobra.Command {
	controllers := false
	var f changes
	var hosts webhookHosts
	c := &cobra.Command{
		Use:   "envtest",
		Short: "Run an operator's envtest suites against simulated API servers",
		Long: `Print a shell command that makes controller-runtime's envtest start Fauxkube instead of etcd and kube-apiserver. Each
test environment is then a simulated cluster, which starts in a fraction of a second.

As with envtest's own programs, only the API server runs: there are no controllers, no garbage collection and no nodes.
--controllers adds them. With --cluster as well, each environment starts as a copy of that cluster.

The URLs of admission and conversion webhooks are called on the loopback interface, and at the hosts of --webhook-host.

These tests run in real time. The Go package scenarios/operatortest/envtest runs them on virtual time: see help operators.`,
		Example: `  eval "$(fauxkube envtest)" && go test ./...`,
		Args:    exactly(0, "no arguments"),
		RunE: func(*cobra.Command, []string) error {
			cluster, err := a.envtestCluster(f.cluster, controllers)
			if err != nil {
				return err
			}
			folder, err := linkAssets(controllers)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(a.out, "export KUBEBUILDER_ASSETS=%s\n%s%s", layout.Command(folder), cluster, hosts.forShell())
			return err
		},
	}
	c.Flags().BoolVar(&controllers, "controllers", false, "also run the controllers, the scheduler and three nodes")
	f.addCluster(c.Flags())
	hosts.add(c.Flags())
	return c
}

// hostsVariable has the hosts of --webhook-host for the stand-in of kube-apiserver.
const hostsVariable = "FAUXKUBE_ENVTEST_WEBHOOK_HOSTS"

// forShell returns the line that passes the hosts on, or takes back those of an earlier call.
func (h *webhookHosts) forShell() string {
	switch {
	case len(*h) > 0:
		return fmt.Sprintf("export %s=%s\n", hostsVariable, layout.Command(h.String()))
	case os.Getenv(hostsVariable) != "":
		return "unset " + hostsVariable + "\n"
	}
	return ""
}

// clusterVariable has the path of --cluster for the stand-in of kube-apiserver.
const clusterVariable = "FAUXKUBE_ENVTEST_CLUSTER"

// envtestCluster checks --cluster, and returns the line for the shell that passes it on.
func (a *app) envtestCluster(path string, controllers bool) (string, error) {
	switch {
	case path == "" && os.Getenv(clusterVariable) == "":
		return "", nil
	case path == "":
		return "unset " + clusterVariable + "\n", nil
	case !controllers:
		return "", errors.New("--cluster goes with --controllers: without them there are no nodes")
	case path == "-":
		return "", errors.New("each test environment reads --cluster again: name a file")
	}
	whole, err := filepath.Abs(path)
	if err == nil {
		_, err = a.clusterSource(&runFlags{changes: changes{cluster: whole}}, 0)
	}
	return fmt.Sprintf("export %s=%s\n", clusterVariable, layout.Command(whole)), err
}

// linkAssets makes the folder with the links, which are to this program as it is now.
func linkAssets(controllers bool) (string, error) {
	program, err := os.Executable()
	if err != nil {
		return "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	folder := filepath.Join(cache, "fauxkube", assetsBare)
	if controllers {
		folder = filepath.Join(cache, "fauxkube", assetsFull)
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	for name := range standIns {
		link := filepath.Join(folder, name)
		if to, err := os.Readlink(link); err == nil && to == program {
			continue // Another test may be about to use it.
		}
		if err := errors.Join(ignoreMissing(os.Remove(link)), os.Symlink(program, link)); err != nil {
			return "", err
		}
	}
	return folder, nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// standIn runs the program in whose name this one was called. It returns false if it was called by its own name.
func (a *app) standIn(name string, args []string) (status int, is bool) {
	run := standIns[filepath.Base(name)]
	if run == nil {
		return 0, false
	}
	if err := run(a, args); err != nil {
		fmt.Fprintf(a.err, "fauxkube, in place of %s: %v\n", filepath.Base(name), err)
		return statusFailed, true
	}
	return 0, true
}

// argumentsOf reads flags as --name=value, which is how envtest writes them. Those that mean nothing here are ignored.
func argumentsOf(args []string) map[string]string {
	values := map[string]string{}
	for _, arg := range args {
		name, value, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		values[name] = value
	}
	return values
}

func asksForHelp(values map[string]string) bool {
	_, help := values["help"]
	_, version := values["version"]
	return help || version
}

// standInEtcd answers that it is well. The store is in the simulation.
func (a *app) standInEtcd(args []string) error {
	values := argumentsOf(args)
	if asksForHelp(values) {
		fmt.Fprintln(a.out, "A stand-in for etcd, by fauxkube. It only answers /health at --listen-client-urls.")
		return nil
	}
	address, err := url.Parse(strings.Split(values["listen-client-urls"], ",")[0])
	if err != nil || address.Host == "" {
		return fmt.Errorf("--listen-client-urls=%s: want a URL", values["listen-client-urls"])
	}
	if err := serve.CheckLoopback(address.Hostname()); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", address.Host)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, func() { listener.Close() })
	err = http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/health" {
			http.Error(w, "this stand-in for etcd only answers /health", http.StatusNotImplemented)
			return
		}
		fmt.Fprint(w, `{"health":"true"}`)
	}))
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// standInKubectl runs the next kubectl on the path.
func (a *app) standInKubectl(args []string) error {
	for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
		path := filepath.Join(folder, "kubectl")
		found, err := exec.LookPath(path)
		if err != nil {
			continue
		}
		if real, err := filepath.EvalSymlinks(found); err == nil && isThisProgram(real) {
			continue
		}
		return syscall.Exec(found, append([]string{"kubectl"}, args...), os.Environ())
	}
	return errors.New("there is no kubectl on your path")
}

func isThisProgram(path string) bool {
	program, err := os.Executable()
	if err != nil {
		return false
	}
	program, err = filepath.EvalSymlinks(program)
	return err == nil && program == path
}

// standInAPIServer serves a cluster with the certificates that envtest has made.
func (a *app) standInAPIServer(args []string) error {
	values := argumentsOf(args)
	if asksForHelp(values) {
		fmt.Fprintln(a.out, "A stand-in for kube-apiserver, by fauxkube. It reads\n  --bind-address\n  --secure-port\n  --cert-dir\n  --client-ca-file\n  --disable-admission-plugins\nand ignores everything else.")
		return nil
	}
	options, err := tlsOptions(values)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	f := &serveFlags{}
	if plugins := values["disable-admission-plugins"]; plugins != "" {
		f.settings = append(f.settings, "apiServer.disable-admission-plugins="+plugins)
	}
	full := filepath.Base(filepath.Dir(os.Args[0])) == assetsFull
	if full {
		f.cluster = os.Getenv(clusterVariable)
	}
	j, err := a.serveJob(f, nil)
	if err != nil {
		return err
	}
	options.Run, options.FromStart = scenarios.Options{Seed: 1}, true
	options.Speed = serve.Speed{Rate: 1, Answers: true}
	options.WebhookHosts = strings.FieldsFunc(os.Getenv(hostsVariable), func(r rune) bool { return r == ',' })
	if full {
		options.Speed.Busy = true
	} else {
		options.Run.Topology = func(t *cluster.Topology) {
			t.ControlPlane = cluster.ControlPlane{APIServers: 1, EtcdMembers: 1, Headless: true, WithoutControllers: true}
			t.NodePools, t.WithoutStorage, t.DNS = nil, true, false
		}
	}
	server, err := serve.Start(ctx, j.scenario, options)
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case <-server.Done():
	}
	return server.Close()
}

// tlsOptions reads where to listen, and the certificates of the server and of its clients' authority.
func tlsOptions(values map[string]string) (o serve.Options, err error) {
	if o.Port, err = strconv.Atoi(values["secure-port"]); err != nil {
		return o, fmt.Errorf("--secure-port=%s: want a port", values["secure-port"])
	}
	o.Address = values["bind-address"]
	folder := values["cert-dir"]
	certificate, err := tls.LoadX509KeyPair(filepath.Join(folder, "apiserver.crt"), filepath.Join(folder, "apiserver.key"))
	if err != nil {
		return o, fmt.Errorf("--cert-dir: %w", err)
	}
	o.Certificate = &certificate
	if path := values["client-ca-file"]; path != "" {
		authority, err := os.ReadFile(path)
		if err != nil {
			return o, fmt.Errorf("--client-ca-file: %w", err)
		}
		o.Clients = x509.NewCertPool()
		o.Clients.AppendCertsFromPEM(authority)
	}
	return o, nil
}
