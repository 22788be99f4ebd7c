// Command firstfit is a scheduler that gives each pod of "firstfit" an empty node. It starts the members of a PodGroup together, and the
// newest job first.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"
)

type object struct {
	Metadata struct {
		Name   string
		Labels map[string]string
	}
	Spec struct {
		SchedulerName, NodeName string
		MinMember               int
		Taints                  []struct{}
	}
	Status struct{ Phase string }
}

func call(method, path, body string) []object {
	request, err := http.NewRequest(method, "https://"+os.Getenv("KUBERNETES_SERVICE_HOST")+path, strings.NewReader(body))
	if err != nil {
		log.Fatal(err)
	}
	token, _ := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/token")
	request.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer " + string(token)}}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	var list struct{ Items []object }
	_ = json.NewDecoder(response.Body).Decode(&list)
	return list.Items
}

func main() {
	for {
		schedule()
		time.Sleep(20 * time.Second)
	}
}

func schedule() {
	const pods = "/api/v1/namespaces/default/pods"
	taken, waiting, sizes := map[string]bool{}, map[string][]object{}, map[string]int{"": 1}
	for _, p := range call("GET", pods, "") {
		if job := p.Metadata.Labels["job-name"]; p.Spec.NodeName == "" && p.Spec.SchedulerName == "firstfit" {
			waiting[job] = append(waiting[job], p)
		} else if p.Status.Phase != "Succeeded" {
			taken[p.Spec.NodeName] = true
		}
	}
	for _, g := range call("GET", "/apis/scheduling.x-k8s.io/v1alpha1/podgroups", "") {
		sizes[g.Metadata.Name] = g.Spec.MinMember
	}
	if len(waiting) == 0 {
		return
	}
	free := slices.DeleteFunc(call("GET", "/api/v1/nodes", ""), func(n object) bool { return taken[n.Metadata.Name] || len(n.Spec.Taints) > 0 })
	for _, job := range slices.Backward(slices.Sorted(maps.Keys(waiting))) {
		members := waiting[job]
		if len(members) != sizes[members[0].Metadata.Labels["scheduling.x-k8s.io/pod-group"]] || len(members) > len(free) {
			continue
		}
		for _, p := range members {
			call("POST", pods+"/"+p.Metadata.Name+"/binding",
				fmt.Sprintf(`{"apiVersion":"v1","kind":"Binding","metadata":{"name":%q},"target":{"name":%q}}`, p.Metadata.Name, free[0].Metadata.Name))
			free = free[1:]
		}
	}
}
