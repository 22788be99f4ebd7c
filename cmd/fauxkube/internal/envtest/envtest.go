// Package envtest lets this program take the place of those that envtest starts.
//
// controller-runtime's envtest starts the programs kube-apiserver, etcd and kubectl from the folder KUBEBUILDER_ASSETS. Here all of them
// are links to this program, which looks at the name that it was called by.
package envtest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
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

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/serve"
)

// StandIn is this program under another name.
type StandIn struct {
	Out io.Writer
	// Load returns the scenario to serve, for values of --cluster and --set.
	Load func(cluster string, settings []string) (*scenarios.Scenario, error)
}

// standIns are the programs that this one can take the place of.
var standIns = map[string]func(StandIn, []string) error{"kube-apiserver": StandIn.apiServer, "etcd": StandIn.etcd, "kubectl": StandIn.kubectl}

// Run acts as the program with a name, if it knows that program.
func (s StandIn) Run(name string, args []string) (known bool, err error) {
	if run := standIns[name]; run != nil {
		return true, run(s, args)
	}
	return false, nil
}

// The folders that the links are in: the second one is for clusters with controllers and nodes.
const (
	assetsBare = "envtest"
	assetsFull = "envtest-controllers"
)

// HostsVariable has the hosts of --webhook-host for the stand-in of kube-apiserver.
const HostsVariable = "FAUXKUBE_ENVTEST_WEBHOOK_HOSTS"

// ClusterVariable has the path of --cluster for the stand-in of kube-apiserver.
const ClusterVariable = "FAUXKUBE_ENVTEST_CLUSTER"

// LinkAssets makes the folder with the links, which are to this program as it is now.
func LinkAssets(controllers bool) (string, error) {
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

// etcd answers that it is well. The store is in the simulation.
func (s StandIn) etcd(args []string) error {
	values := argumentsOf(args)
	if asksForHelp(values) {
		fmt.Fprintln(s.Out, "A stand-in for etcd, by fauxkube. It only answers /health at --listen-client-urls.")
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

// kubectl runs the next kubectl on the path.
func (s StandIn) kubectl(args []string) error {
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

// apiServer serves a cluster with the certificates that envtest has made.
func (s StandIn) apiServer(args []string) error {
	values := argumentsOf(args)
	if asksForHelp(values) {
		fmt.Fprintln(s.Out, "A stand-in for kube-apiserver, by fauxkube. It reads\n  --bind-address\n  --secure-port\n  --cert-dir\n  --client-ca-file\n  --disable-admission-plugins\nand ignores everything else.")
		return nil
	}
	options, err := tlsOptions(values)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var settings []string
	var clusterFile string
	if plugins := values["disable-admission-plugins"]; plugins != "" {
		settings = append(settings, "apiServer.disable-admission-plugins="+plugins)
	}
	full := filepath.Base(filepath.Dir(os.Args[0])) == assetsFull
	if full {
		clusterFile = os.Getenv(ClusterVariable)
	}
	scenario, err := s.Load(clusterFile, settings)
	if err != nil {
		return err
	}
	options.Run, options.FromStart = scenarios.Options{Seed: 1}, true
	options.Speed = serve.Speed{Rate: 1, Answers: true}
	options.WebhookHosts = strings.FieldsFunc(os.Getenv(HostsVariable), func(r rune) bool { return r == ',' })
	if full {
		options.Speed.Busy = true
	} else {
		options.Run.Topology = func(t *cluster.Topology) {
			t.ControlPlane = cluster.ControlPlane{APIServers: 1, EtcdMembers: 1, Headless: true, WithoutControllers: true}
			t.NodePools, t.WithoutStorage, t.DNS = nil, true, false
		}
	}
	server, err := serve.Start(ctx, scenario, options)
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
