package synthetic

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// ServerVersion is the version of the cluster's API server and kubelets.
const ServerVersion = "v1.34.2-eks-b3126f4"

// MinNodes is the size of the smallest cluster.
const MinNodes = 9

// Options describe a cluster. Equal options give equal clusters.
type Options struct {
	Seed uint64
	// Nodes is at least MinNodes. From 40 nodes on, one is cordoned, unless Healthy is set.
	Nodes int
	// Pods is the number of all pods. It is exceeded if the DaemonSets and the fixed workloads need more: about 40, and 3 for each node.
	Pods int
	// Healthy leaves out the workloads that are broken.
	Healthy bool
	// Sound implies Healthy, and leaves out all that fails a drill. There is one node group, with room for the loss of a zone. All Deployments
	// have a budget and replicas in several zones. Every second random one lacks a preStop hook, which is only a warning.
	Sound bool
}

// Object is an object with its apiVersion and kind. Objects of a cluster share memory, so copy one before changing it.
type Object interface {
	metav1.Object
	runtime.Object
}

// Cluster is the content of a cluster at one time.
type Cluster struct {
	Time    time.Time
	Objects []Object
	// Usage is what containers use, by namespace/pod/container.
	Usage map[string]corev1.ResourceList
}

type generator struct {
	Cluster
	options    Options
	random     *rand.Rand
	nodes      []*node
	namespaces map[string]bool
	taken      map[string]bool // addresses and generated names
	pods       int
}

// Generate returns a cluster. It fails if the pods do not fit on the nodes.
func Generate(options Options) (*Cluster, error) {
	if options.Nodes < MinNodes {
		return nil, fmt.Errorf("a synthetic cluster has at least %d nodes, not %d", MinNodes, options.Nodes)
	}
	options.Healthy = options.Healthy || options.Sound
	g := &generator{
		Cluster:    Cluster{Time: time.Date(2026, time.March, 2, 10, 17, 0, 0, time.UTC), Usage: map[string]corev1.ResourceList{}},
		options:    options,
		random:     rand.New(rand.NewPCG(options.Seed, 0)),
		namespaces: map[string]bool{},
		taken:      map[string]bool{},
	}
	g.addBasics()
	g.addNodes()
	for _, w := range cast(options) {
		if err := g.addWorkload(w); err != nil {
			return nil, err
		}
	}
	meanMilliCPU := g.spareMilliCPU() / int64(max(1, options.Pods-g.pods))
	for i := 0; g.pods < options.Pods; i++ {
		if err := g.addWorkload(g.randomWorkload(i, meanMilliCPU)); err != nil {
			return nil, err
		}
	}
	if options.Nodes >= 40 && !options.Healthy {
		g.cordon(g.nodes[1])
	}
	return &g.Cluster, nil
}

const (
	day        = 24 * time.Hour
	clusterAge = 200 * day
)

func (g *generator) ago(age time.Duration) metav1.Time { return metav1.NewTime(g.Time.Add(-age)) }

// between returns a random duration in whole seconds.
func (g *generator) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(g.random.Int64N(int64(most-least)))).Truncate(time.Second)
}

func (g *generator) meta(namespace, name string, age time.Duration, labels map[string]string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: namespace, Name: name, Labels: labels, CreationTimestamp: g.ago(age),
		UID:             types.UID(g.hex(8) + "-" + g.hex(4) + "-4" + g.hex(3) + "-a" + g.hex(3) + "-" + g.hex(12)),
		ResourceVersion: fmt.Sprint(40_000_000 + g.random.IntN(9_000_000)),
	}
}

func (g *generator) add(objects ...Object) { g.Objects = append(g.Objects, objects...) }

func (g *generator) hex(length int) string { return g.draw("0123456789abcdef", length) }

// suffix returns random characters of those that Kubernetes uses in generated names.
func (g *generator) suffix(length int) string { return g.draw("bcdfghjklmnpqrstvwxz2456789", length) }

func (g *generator) draw(alphabet string, length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = alphabet[g.random.IntN(len(alphabet))]
	}
	return string(text)
}

// unique calls draw until it returns a value that was not used before.
func (g *generator) unique(draw func() string) string {
	for {
		if value := draw(); !g.taken[value] {
			g.taken[value] = true
			return value
		}
	}
}

func (g *generator) generateName(prefix string) string {
	return g.unique(func() string { return prefix + g.suffix(5) })
}

// address returns an unused address in the subnet of a zone.
func (g *generator) address(zone int) string {
	return g.unique(func() string { return fmt.Sprintf("10.%d.%d.%d", zone, g.random.IntN(256), 4+g.random.IntN(250)) })
}

func typeOf(apiVersion, kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: apiVersion, Kind: kind}
}

func ownedBy(owner Object) []metav1.OwnerReference {
	return []metav1.OwnerReference{*metav1.NewControllerRef(owner, owner.GetObjectKind().GroupVersionKind())}
}

// with returns a copy of labels with further pairs of key and value.
func with(labels map[string]string, pairs ...string) map[string]string {
	result := make(map[string]string, len(labels)+len(pairs)/2)
	maps.Copy(result, labels)
	for i := 0; i < len(pairs); i += 2 {
		result[pairs[i]] = pairs[i+1]
	}
	return result
}
