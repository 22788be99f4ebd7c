package cli

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/cmd/internal/released"
)

var appendReleased = flag.String("append-released", "", "add new commands, flags and routes to this `FILE` of their lists")

func releasedList(t *testing.T, kind string) *released.List {
	t.Helper()
	list, err := released.Read(filepath.Join("../../../.ci/api", kind))
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func checkReleased(t *testing.T, list *released.List, features []string) {
	t.Helper()
	if *appendReleased != "" {
		if _, err := list.Append(*appendReleased, features); err != nil {
			t.Fatal(err)
		}
	} else if err := list.Check(features); err != nil {
		t.Errorf("see .ci/api/README.md:\n%v", err)
	}
}

// commandFeatures lists a command and those below it under each of their names, with all flags that they accept.
// Hidden commands are left out: only the program itself calls them.
func commandFeatures(parent string, c *cobra.Command) (lines []string) {
	for _, name := range append([]string{c.Name()}, c.Aliases...) {
		name = strings.TrimSpace(parent + " " + name)
		lines = append(lines, name)
		for _, flags := range []*pflag.FlagSet{c.LocalFlags(), c.InheritedFlags()} {
			flags.VisitAll(func(f *pflag.Flag) {
				lines = append(lines, fmt.Sprintf("%s --%s %s", name, f.Name, f.Value.Type()))
				if f.Shorthand != "" {
					lines = append(lines, fmt.Sprintf("%s -%s is --%s", name, f.Shorthand, f.Name))
				}
				if f.NoOptDefVal != "" {
					lines = append(lines, fmt.Sprintf("%s --%s needs no value", name, f.Name))
				}
			})
		}
		for _, child := range c.Commands() {
			if !child.Hidden || child.Deprecated != "" {
				lines = append(lines, commandFeatures(name, child)...)
			}
		}
	}
	return lines
}

func TestReleasedCommands(t *testing.T) {
	checkReleased(t, releasedList(t, "commands"), commandFeatures("", newApp(os.Stdin, os.Stdout, os.Stderr).rootCommand()))
}

func TestChangedCommandsAreNoticed(t *testing.T) {
	replaceRun := func(define func(*pflag.FlagSet)) func(root, run *cobra.Command) {
		return func(_, run *cobra.Command) {
			run.ResetFlags()
			define(run.Flags())
		}
	}
	for want, change := range map[string]func(root, run *cobra.Command){
		"fauxkube run":               func(root, run *cobra.Command) { root.RemoveCommand(run) },
		"fauxkube run --json string": replaceRun(func(f *pflag.FlagSet) { f.Bool("json", false, "") }),
		"fauxkube run -f is --file":  replaceRun(func(f *pflag.FlagSet) { f.StringArray("file", nil, "") }),
	} {
		root := newApp(os.Stdin, os.Stdout, os.Stderr).rootCommand()
		run, _, err := root.Find([]string{"run"})
		if err != nil {
			t.Fatal(err)
		}
		change(root, run)
		err = releasedList(t, "commands").Check(commandFeatures("", root))
		if !strings.Contains(fmt.Sprintln(err), "removed or changed: "+want+"\n") {
			t.Errorf("no complaint about %q in: %v", want, err)
		}
	}
}

// routeClient talks to fauxkube serve.
type routeClient struct {
	t      *testing.T
	url    string
	client *http.Client
}

func newRouteClient(t *testing.T, kubeconfig string) *routeClient {
	var file struct {
		Clusters, Users []struct{ Cluster, User map[string]string }
	}
	data, err := os.ReadFile(kubeconfig)
	if err == nil {
		err = yaml.Unmarshal(data, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	config := &rest.Config{Host: file.Clusters[0].Cluster["server"], BearerToken: file.Users[0].User["token"]}
	if config.CAData, err = base64.StdEncoding.DecodeString(file.Clusters[0].Cluster["certificate-authority-data"]); err != nil {
		t.Fatal(err)
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	return &routeClient{t, config.Host, client}
}

// ask sends a request without a body, decodes the answer into into unless that is nil, and returns the status.
func (c *routeClient) ask(method, target string, into any) int {
	c.t.Helper()
	request, err := http.NewRequestWithContext(c.t.Context(), method, c.url+target, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	response, err := c.client.Do(request)
	if err != nil {
		c.t.Fatal(err)
	}
	body, err := io.ReadAll(response.Body)
	if err = errors.Join(err, response.Body.Close()); err == nil && into != nil {
		err = json.Unmarshal(body, into)
	}
	if err != nil {
		c.t.Fatalf("%s %s: %v", method, target, err)
	}
	return response.StatusCode
}

// resources lists the verbs of each resource in discovery, and checks that those that can be listed answer.
func (c *routeClient) resources() (lines []string) {
	var groups metav1.APIGroupList
	c.ask(http.MethodGet, "/apis", &groups)
	prefixes := []string{"/api/v1"}
	for _, group := range groups.Groups {
		for _, version := range group.Versions {
			prefixes = append(prefixes, "/apis/"+version.GroupVersion)
		}
	}
	for _, prefix := range prefixes {
		var list metav1.APIResourceList
		c.ask(http.MethodGet, prefix, &list)
		for _, r := range list.APIResources {
			for _, verb := range r.Verbs {
				target := path.Join(prefix, r.Name)
				if verb != "list" || c.ask(http.MethodGet, target+"?limit=1", nil) == http.StatusOK {
					lines = append(lines, "resource "+target+" "+verb)
				}
			}
		}
	}
	return lines
}

// A line "request METHOD TARGET STATUS" of the list is sent to the server, in the order of the list.
func TestReleasedRoutes(t *testing.T) {
	list := releasedList(t, "routes")
	c := newRouteClient(t, startServer(t, "--nodes", "1", "--speed", "0").config)
	var features []string
	for _, line := range list.Features() {
		if words := strings.Fields(line); len(words) == 4 && words[0] == "request" {
			features = append(features, fmt.Sprintf("request %s %s %d", words[1], words[2], c.ask(words[1], words[2], nil)))
		}
	}
	if status := c.ask(http.MethodGet, "/fauxkube/missing", nil); status != http.StatusNotFound {
		t.Errorf("a route that does not exist answers %d, so its removal would go unnoticed", status)
	}
	checkReleased(t, list, append(features, c.resources()...))
}
