package configs

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	kubeletapis "k8s.io/kubelet/pkg/apis"
	"k8s.io/utils/cpuset"

	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Kubelet is the configuration of the kubelets of a pool.
type Kubelet struct {
	// Settings are flags of kubelet.Settings.
	Settings []format.Setting
	// Labels and Taints are those with which the nodes register.
	Labels map[string]string
	Taints []corev1.Taint
}

func kubeletTable() *table { return tableOf(kindKubelet, new(kubelet.DefaultSettings())) }

// Kubelet reads the configuration of the kubelets of a node. A file that c names replaces the cluster's KubeletConfiguration.
// The node's arguments take precedence over either, and the fields that are written in c over all of them.
func (r *Reader) Kubelet(cluster *Cluster, node Node, c *format.Configuration) (Kubelet, error) {
	if !c.Given() && len(cluster.kubelet) == 0 && len(node.arguments) == 0 {
		return Kubelet{Labels: node.labels}, nil
	}
	inFile, written, err := r.configuration(kubeletTable(), c)
	if err != nil {
		return Kubelet{}, err
	}
	inFile = slices.DeleteFunc(inFile, func(s format.Setting) bool { return overridden(s, written) })
	inFile, errFile := r.screenKubelet(r.kubeletDefaults(inFile))
	written, errWritten := r.screenKubelet(r.kubeletDefaults(written))
	if c.Path == "" {
		inFile = cluster.kubelet
	}
	all := slices.Concat(inFile, node.arguments, written)
	// Kubelets whose file sets only the frequency of updates report that often (SetDefaults_KubeletConfiguration).
	if update := last(slices.Concat(inFile, written), "nodeStatusUpdateFrequency"); update != nil && last(all, "nodeStatusReportFrequency") == nil {
		all = slices.Insert(all, 0, derived(*update, "nodeStatusReportFrequency", update.Value))
	}
	k, err := resolveKubelet(all)
	k.Labels = node.labels
	return k, errors.Join(errFile, errWritten, err)
}

// kubeletDefaults replaces the zeros in a KubeletConfiguration that mean a default. kubeadm writes many of them.
func (r *Reader) kubeletDefaults(given []format.Setting) []format.Setting {
	t := kubeletTable()
	var all []format.Setting
	for _, s := range given {
		if sameValue(s.Value, "0s") {
			switch s.Name {
			case "syncFrequency", "nodeLeaseDurationSeconds", "imageMinimumGCAge", "evictionPressureTransitionPeriod",
				"maxPods", "registryBurst", "eventBurst", "kubeAPIBurst":
				r.ignore(t.name, s)
				s.Value = t.flags.Lookup(s.Name).DefValue
			case "nodeStatusUpdateFrequency", "nodeStatusReportFrequency", "cpuCFSQuotaPeriod":
				r.ignore(t.name, s)
				continue
			}
		}
		all = append(all, s)
	}
	return all
}

// manyProcesses is a limit on processes that pods with one process in each container don't reach.
const manyProcesses = 100

// screenKubelet returns the fields of a KubeletConfiguration that are simulated.
func (r *Reader) screenKubelet(given []format.Setting) ([]format.Setting, error) {
	var rest []format.Setting
	var problems []error
	for _, s := range r.screenLogRotation(given) {
		switch s.Name {
		case "enforceNodeAllocatable": // The other values limit daemons, which use nothing here.
			if !slices.Contains(elements(s.Value), "pods") {
				problems = append(problems, s.Errorf("a list without pods is not modelled here, and it could change the result"))
			}
			r.ignore(kindKubelet, s)
			continue
		case "podPidsLimit", "kubeReserved.pid", "systemReserved.pid":
			n, err := strconv.Atoi(s.Value)
			if err == nil && !r.ManyProcesses && (s.Name != "podPidsLimit" || n <= 0 || n >= manyProcesses) {
				r.ignore(kindKubelet, s)
				continue
			}
		case "resolvConf":
			if s.Value == "" {
				r.add(assumption(s, "an empty value is not simulated: pods with dnsPolicy Default have a name server"))
				continue
			}
		case "eventRecordQPS", "kubeAPIQPS": // The kubelet passes 0 on to client-go, where it means rest.DefaultQPS.
			if s.Value == "0" {
				s.Value = "5"
			}
		}
		rest = append(rest, s)
	}
	kept, errScreen := r.screen(kubeletTable(), rest)
	kept, gates, errGates := r.gates(kept)
	r.ignoreGates(gates)
	return kept, errors.Join(append(problems, errScreen, errGates)...)
}

// ignoreGates lists simulated gates that were given to the kubelet or kube-proxy. They all concern the control plane.
func (r *Reader) ignoreGates(gates Gates) {
	for _, name := range slices.Sorted(maps.Keys(gates)) {
		r.ignore("feature gates of nodes", format.Setting{Name: name})
	}
}

// emptyGroup is the value of a setting that removes the earlier settings below its name.
const emptyGroup = "{}"

// kubeletArguments screens the arguments of a kubelet, and puts them into the node.
func (r *Reader) kubeletArguments(node *Node, given []format.Setting) error {
	t := tableOf("kubelet", nil)
	var own, asFields, replaced []format.Setting
	for _, s := range given {
		row, _ := t.find(s.Name)
		switch name := strings.Join(row.values, ""); {
		case row.class != alias:
			own = append(own, s)
		case kubeletTable().hasFields(name): // A map, written as a=b,c=d or a<b,c<d. It replaces the file's.
			replaced = append(replaced, derived(s, name, emptyGroup))
			for _, pair := range elements(s.Value) {
				key, value, _ := strings.Cut(strings.Replace(pair, "<", "=", 1), "=")
				asFields = append(asFields, derived(s, name+"."+key, value))
			}
		default:
			asFields = append(asFields, derived(s, name, s.Value))
		}
	}
	own, errOwn := r.screen(t, own)
	own, gates, errGates := r.gates(own)
	r.ignoreGates(gates)
	asFields, errFields := r.screenKubelet(asFields)
	node.arguments = slices.Concat(replaced, asFields)
	problems := []error{errOwn, errGates, errFields}
	for _, s := range own {
		switch {
		case s.Name == "node-labels":
			problems = append(problems, node.addLabels(s))
		case s.Name == "cloud-provider" && s.Value == "external":
			node.cloudProvider = &s
		case s.Value != "":
			problems = append(problems, s.Errorf("%q is not a cloud provider: want external, or nothing", s.Value))
		}
	}
	return errors.Join(problems...)
}

func (n *Node) addLabels(s format.Setting) error {
	for _, pair := range elements(s.Value) {
		key, value, _ := strings.Cut(pair, "=")
		if problems := append(validation.IsQualifiedName(key), validation.IsValidLabelValue(value)...); len(problems) > 0 {
			return s.Errorf("%q is not a label: %s", pair, problems[0])
		}
		// ValidateKubeletFlags in cmd/kubelet/app/options
		if domain, _, has := strings.Cut("."+key, "/"); has && (strings.HasSuffix(domain, ".kubernetes.io") || strings.HasSuffix(domain, ".k8s.io")) && !kubeletapis.IsKubeletLabel(key) {
			return s.Errorf("the kubelet does not start with the label %s, which it may not set: use kubectl label in a step", key)
		}
		if n.labels == nil {
			n.labels = map[string]string{}
		}
		n.labels[key] = value
	}
	return nil
}

// resolveKubelet translates the simulated settings that are not flags of kubelet.Settings.
func resolveKubelet(all []format.Setting) (Kubelet, error) {
	var k Kubelet
	var cpus, noThresholds *format.Setting
	for _, s := range all {
		switch {
		case s.Value == emptyGroup:
			if k.Settings = without(k.Settings, s.Name); s.Name == "evictionHard" {
				noThresholds = &s
			}
		case s.Name == "evictionHard":
			return k, s.Errorf("want a mapping of signals")
		case s.Name == "reservedSystemCPUs":
			cpus = &s
		case s.Name == "registerWithTaints":
			var err error
			if k.Taints, err = taints(s); err != nil {
				return k, err
			}
		default:
			k.Settings = append(k.Settings, s)
		}
	}
	// Without hard thresholds the defaults apply, but not with an empty map of them (loadConfigFile in cmd/kubelet/app/server.go).
	if merge := last(k.Settings, "mergeDefaultEvictionSettings"); noThresholds != nil && (merge == nil || merge.Value != "true") {
		k.Settings = slices.Insert(k.Settings, 0, derived(*noThresholds, "evictionHard.memory.available", "0%"))
	}
	if cpus != nil && cpus.Value != "" { // It replaces both reservations of CPU (run in cmd/kubelet/app/server.go).
		count, err := countCPUs(cpus.Value)
		if err != nil {
			return k, cpus.Errorf("%q is not a list of CPUs: write it as 0-1,4", cpus.Value)
		}
		k.Settings = append(without(k.Settings, "kubeReserved.cpu"), derived(*cpus, "systemReserved.cpu", strconv.Itoa(count)))
	}
	return k, nil
}

// countCPUs returns the size of a list such as 0-1,4.
func countCPUs(list string) (int, error) {
	for number := range strings.FieldsFuncSeq(list, func(c rune) bool { return c == ',' || c == '-' }) {
		if _, err := strconv.ParseUint(number, 10, 16); err != nil { // cpuset.Parse would allocate any range.
			return 0, err
		}
	}
	set, err := cpuset.Parse(list)
	return set.Size(), err
}

// taints reads a list of taints: objects in JSON, or KEY=VALUE:EFFECT with commas. The result is not nil.
func taints(s format.Setting) ([]corev1.Taint, error) {
	all := []corev1.Taint{}
	if !strings.HasPrefix(s.Value, "[") {
		for _, e := range elements(s.Value) {
			pair, effect, _ := strings.Cut(e, ":")
			key, value, _ := strings.Cut(pair, "=")
			all = append(all, corev1.Taint{Key: key, Value: value, Effect: corev1.TaintEffect(effect)})
		}
	} else if err := json.Unmarshal([]byte(s.Value), &all); err != nil {
		return nil, s.Errorf("want a list of taints, each with the texts key, value and effect")
	}
	effects := []corev1.TaintEffect{corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute}
	for _, t := range all {
		if len(validation.IsQualifiedName(t.Key)) > 0 || !slices.Contains(effects, t.Effect) {
			return nil, s.Errorf("%q is not a taint: want a key, and the effect NoSchedule, PreferNoSchedule or NoExecute", t.ToString())
		}
	}
	return all, nil
}
