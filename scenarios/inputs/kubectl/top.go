package kubectl

import (
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"

	corev1 "k8s.io/api/core/v1"
	metricsv1beta1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// runTop prints what pods or nodes use, as metrics-server knows it.
func runTop(e *execution) error {
	var name string
	if len(e.args) > 1 {
		name = e.args[1]
	}
	if name != "" && e.options.hasSelector() {
		return errors.New("only one of NAME or selector can be provided")
	}
	switch e.resources.ForName(e.args[0]) {
	case api.Pods:
		return e.topPods(name)
	case api.Nodes:
		if e.options.fieldSelector != "" {
			return errors.New("unknown flag: --field-selector")
		}
		return e.topNodes(name)
	}
	return errors.New("want top pods or top nodes")
}

// errNoMetrics is the error if there are objects, but no metrics of them.
var errNoMetrics = errors.New("metrics not available yet")

func (e *execution) topPods(name string) error {
	found, err := getOrList[*metricsv1beta1.PodMetrics](e, api.PodMetrics, name)
	if err != nil {
		return err
	}
	if len(found) == 0 {
		pods, err := e.list(api.Pods)
		if err != nil || len(pods) > 0 {
			return errors.Join(err, errNoMetrics)
		}
		e.printUnmatched("")
		return nil
	}
	rows := [][]string{{"NAME", "CPU(cores)", "MEMORY(bytes)"}}
	for _, m := range found {
		cpu, memory := int64(0), int64(0)
		for _, c := range m.Containers {
			cpu, memory = cpu+c.Usage.Cpu().MilliValue(), memory+c.Usage.Memory().Value()
		}
		rows = append(rows, []string{m.Name, fmt.Sprintf("%dm", cpu), fmt.Sprintf("%dMi", memory>>20)})
	}
	if e.options.allNamespaces {
		rows[0] = append([]string{"NAMESPACE"}, rows[0]...)
		for i, m := range found {
			rows[i+1] = append([]string{m.Namespace}, rows[i+1]...)
		}
	}
	return e.writeRows(rows)
}

func (e *execution) topNodes(name string) error {
	found, err := getOrList[*metricsv1beta1.NodeMetrics](e, api.NodeMetrics, name)
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return errNoMetrics
	}
	rows := [][]string{{"NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"}}
	nodes, err := getOrList[*corev1.Node](e, api.Nodes, name)
	if err != nil {
		return err
	}
	byName := map[string]*metricsv1beta1.NodeMetrics{}
	for _, m := range found {
		byName[m.Name] = m
	}
	var unknown [][]string
	for _, node := range nodes {
		m := byName[node.Name]
		if m == nil {
			unknown = append(unknown, []string{node.Name, "<unknown>", "<unknown>", "<unknown>", "<unknown>"})
			continue
		}
		cpu, memory, all := m.Usage.Cpu(), m.Usage.Memory(), node.Status.Allocatable
		rows = append(rows, []string{
			m.Name, fmt.Sprintf("%dm", cpu.MilliValue()), percent(cpu.MilliValue(), all.Cpu().MilliValue()),
			fmt.Sprintf("%dMi", memory.Value()>>20), percent(memory.Value(), all.Memory().Value()),
		})
	}
	return e.writeRows(append(rows, unknown...))
}

func percent(part, whole int64) string { return fmt.Sprintf("%d%%", part*100/max(whole, 1)) }

// getOrList reads the object with a name, or all that match if there is none.
func getOrList[T api.Object](e *execution, r *api.Resource, name string) (all []T, err error) {
	if name == "" {
		objects, err := e.list(r)
		for _, o := range objects {
			all = append(all, o.(T))
		}
		return all, err
	}
	one, err := client.Get[T](e.task, e.client, r, e.options.namespaceOf(r), name)
	return []T{one}, err
}

// writeRows prints a table as kubectl top does.
func (e *execution) writeRows(rows [][]string) error {
	w := tabwriter.NewWriter(&e.out, 6, 4, 3, ' ', 0)
	for _, row := range rows {
		fmt.Fprintln(w, strings.Join(row, "\t")+"\t")
	}
	return w.Flush()
}
