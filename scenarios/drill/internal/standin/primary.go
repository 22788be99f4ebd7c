package standin

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// database is a group of pods of which one is the primary.
type database struct {
	loop
	operator *operator
	onCordon onCordon
	// instances are the keys of all pods that it has had. primary is one of them.
	instances            []string
	primary              string
	asPrimary, asReplica labels.Set
}

type databaseKey struct {
	roles           *roles
	namespace, name string
}

func (o *operator) databaseKey(r *roles, pod *corev1.Pod) databaseKey {
	key := databaseKey{r, pod.Namespace, pod.Labels[r.ClusterLabel]}
	if key.name == "" && health.ManagerOf(pod) != nil {
		key.name = health.OwnerOf(o.cluster.Store(), pod).Ref.Name
	}
	return key
}

// databaseOf returns nil for a pod that is no instance of a database with a primary.
func (o *operator) databaseOf(pod *corev1.Pod) *database {
	if r := o.table.find(pod).Primary; r != nil {
		return o.databases[o.databaseKey(r, pod)]
	}
	return nil
}

// notePrimary adds a database if the pod is its primary.
func (o *operator) notePrimary(r *roles, pod *corev1.Pod) {
	d := &database{operator: o, onCordon: r.OnCordon, primary: api.KeyOf(pod), asPrimary: labels.Set{}, asReplica: labels.Set{}}
	for _, label := range r.Labels {
		if value := pod.Labels[label]; slices.Contains(r.Values, value) {
			d.asPrimary[label], d.asReplica[label] = value, r.Replica
		}
	}
	if key := o.databaseKey(r, pod); len(d.asPrimary) > 0 && o.databases[key] == nil {
		d.sync, o.databases[key] = d.reconcile, d
		if d.onCordon != "" {
			o.switching = append(o.switching, d)
		}
	}
}

func (o *operator) instanceChanged(pod *corev1.Pod) {
	if d := o.databaseOf(pod); d != nil {
		if key := api.KeyOf(pod); !slices.Contains(d.instances, key) {
			d.instances = append(d.instances, key)
		}
		o.wake(&d.loop)
	}
}

func (d *database) reconcile(t *sim.Task) error {
	if err := d.elect(t); err != nil {
		return err
	}
	for _, key := range slices.Concat([]string{d.primary}, d.instances) {
		if pod := d.operator.pod(key); pod != nil {
			if err := d.label(t, pod, d.labelsOf(pod)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *database) works(key string) bool {
	pod := d.operator.pod(key)
	return pod != nil && api.IsPodActive(pod) && api.IsPodReady(pod) && d.operator.nodeOf(pod).ready
}

// elect chooses another primary if the present one does not work or has to leave its node.
func (d *database) elect(t *sim.Task) error {
	o := d.operator
	old, works := o.pod(d.primary), d.works(d.primary)
	if works && (d.onCordon == "" || !o.nodeOf(old).cordoned) {
		return nil
	}
	if works && d.onCordon == switchOrDelete && len(d.instances) == 1 {
		return o.remove(t, old)
	}
	next := slices.IndexFunc(d.instances, func(key string) bool { return d.works(key) && !o.nodeOf(o.pod(key)).cordoned })
	if next < 0 && !works {
		next = slices.IndexFunc(d.instances, d.works)
	}
	if next < 0 {
		return nil
	}
	if d.primary = d.instances[next]; old == nil {
		return nil
	}
	// The old primary has no role until the new one is marked, as with CloudNativePG. Otherwise a budget would count one pod too many,
	// and the disruption controller does not recount a budget that a pod has left.
	without := maps.Clone(old.Labels)
	for _, label := range api.SortedKeys(d.asPrimary) {
		delete(without, label)
	}
	return d.label(t, old, without)
}

// labelsOf returns the labels of an instance with those of its role.
func (d *database) labelsOf(pod *corev1.Pod) map[string]string {
	if api.KeyOf(pod) == d.primary {
		return labels.Merge(pod.Labels, d.asPrimary)
	}
	return labels.Merge(pod.Labels, d.asReplica)
}

func (d *database) label(t *sim.Task, pod *corev1.Pod, wanted map[string]string) error {
	if maps.Equal(pod.Labels, wanted) {
		return nil
	}
	next := api.Shallow(pod)
	next.Labels = wanted
	_, err := client.Update(t, d.operator.cluster.Kubectl(), api.Pods, next)
	return err
}
