package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"
)

// object has the fields that the program reads of any kind.
type object struct {
	Kind     string
	Metadata struct{ Name, Namespace, UID, ResourceVersion string }
	Spec     struct {
		HolderIdentity, NodeName, PodCIDR string
		RenewTime                         time.Time
		Replicas                          int
	}
	Status struct {
		Token    string
		Replicas int
	}
}

// client has a token for its watches, and one for its other requests.
type client struct{ token, watchToken, name string }

// connect uses the token of the kubeconfig, or that of the pod.
func connect() client {
	token, _ := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/token")
	if config, err := os.ReadFile("/etc/kubernetes/kubeconfig"); err == nil {
		token = regexp.MustCompile(`token: ([\w-]+)`).FindSubmatch(config)[1]
	}
	return client{string(token), string(token), "shared"}
}

func (c client) named(name string) client { return client{c.token, c.watchToken, name} }

func (c client) watching(other client) client { return client{c.token, other.token, c.name} }

// as returns a client with the token of a service account.
func (c client) as(account string) client {
	const accounts = "/api/v1/namespaces/kube-system/serviceaccounts"
	for ; ; time.Sleep(time.Second) {
		c.do("POST", accounts, fmt.Sprintf(`{"metadata":{"name":%q}}`, account))
		if answer, ok := c.do("POST", accounts+"/"+account+"/token", `{"spec":{}}`); ok {
			return client{answer.Status.Token, answer.Status.Token, account}
		}
	}
}

func (c client) send(method, path, body, token string) (*http.Response, error) {
	r, _ := http.NewRequest(method, "https://kubernetes.default.svc"+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("User-Agent", "plane/v1.37.99 (linux) plane/0/"+c.name)
	r.Header.Set("Content-Type", "application/json")
	if method == "PATCH" {
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	return http.DefaultClient.Do(r)
}

func (c client) do(method, path, body string) (answer object, ok bool) {
	response, err := c.send(method, path, body, c.token)
	if err != nil {
		return answer, false
	}
	defer response.Body.Close()
	_ = json.NewDecoder(response.Body).Decode(&answer) // A Status does not fit.
	return answer, response.StatusCode < http.StatusMultipleChoices
}

// watch calls f for all objects and their changes, for ever.
func (c client) watch(path string, f func(object)) {
	for ; ; time.Sleep(time.Second) {
		response, err := c.send("GET", path+"?watch=true", "", c.watchToken)
		if err != nil {
			continue
		}
		for events := json.NewDecoder(response.Body); ; {
			var e struct {
				Type   string
				Object object
			}
			if events.Decode(&e) != nil || e.Type == "" {
				break
			}
			if e.Type != "DELETED" {
				f(e.Object)
			}
		}
		response.Body.Close()
		fmt.Println("the watch has ended:", path)
	}
}
