package storage

import (
	"math/bits"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/addresses"
	"github.com/fauxkube/fauxkube/sim/content"
)

// measures are the hash and size of an object without its resource version. Most writes leave the spec as it is, which is the largest part. So
// the kinds that are written most often are measured part by part, and the next version takes over what is known about the spec.
type measures struct {
	hash, specHash uint64
	// size is api.SizeOf. The others are the lengths of the encodings of the object and its parts, or 0 if it was measured as a whole.
	size, length, metaLength, specLength int32
}

// measure may change obj for a moment. earlier may be nil.
func measure(obj api.Object, earlier *Stored) (m measures) {
	var was api.Object
	if earlier != nil {
		was, m = earlier.object, earlier.measures
	}
	switch o := obj.(type) {
	case *corev1.Pod:
		was, _ := was.(*corev1.Pod)
		m.ofPod(o, was)
	case *appsv1.ReplicaSet:
		if was, _ := was.(*appsv1.ReplicaSet); was == nil || !api.SameBits(&o.Spec, &was.Spec) {
			m.ofSpec(&o.Spec)
		}
		m.ofRest(&o.TypeMeta, &o.ObjectMeta, &o.Status, "")
	case *appsv1.Deployment:
		if was, _ := was.(*appsv1.Deployment); was == nil || !api.SameBits(&o.Spec, &was.Spec) {
			m.ofSpec(&o.Spec)
		}
		m.ofRest(&o.TypeMeta, &o.ObjectMeta, &o.Status, "")
	default:
		return measures{hash: content.Hash(obj), size: int32(api.SizeOf(obj))}
	}
	m.size = int32(api.SizeInEnvelope(api.ResourceOf(obj), int(m.length)))
	return m
}

// ofPod measures the spec without the name of the node, which is all that a binding changes in it.
func (m *measures) ofPod(pod, was *corev1.Pod) {
	node := pod.Spec.NodeName
	if was != nil {
		pod.Spec.NodeName = was.Spec.NodeName
	}
	if was == nil || !api.SameBits(&pod.Spec, &was.Spec) {
		pod.Spec.NodeName = ""
		m.ofSpec(&pod.Spec)
	}
	pod.Spec.NodeName = node
	m.ofRest(&pod.TypeMeta, &pod.ObjectMeta, &pod.Status, node)
}

func (m *measures) ofSpec(spec api.Message) {
	m.specHash, m.specLength = content.Hash(spec), int32(spec.Size())
}

func (m *measures) ofRest(kind *metav1.TypeMeta, meta *metav1.ObjectMeta, status api.Message, node string) {
	h := content.Text(content.Text(content.Text(m.specHash, kind.APIVersion), kind.Kind), node)
	m.hash = content.Mix(content.Mix(h, content.Hash(meta)), content.Hash(status))
	m.metaLength = int32(meta.Size())
	m.length = framed(m.metaLength) + framed(m.specLength+growth(node)) + framed(int32(status.Size()))
}

// sizeWithVersion returns api.SizeOf of the measured object once it has a resource version, or 0 if that is not known.
func (m *measures) sizeWithVersion(obj api.Object) int {
	if m.length == 0 {
		return 0
	}
	meta := m.metaLength + growth(api.Meta(obj).ResourceVersion)
	return api.SizeInEnvelope(api.ResourceOf(obj), int(m.length-framed(m.metaLength)+framed(meta)))
}

// framed is the length of a field in protobuf, given that of its content: a tag, a varint, and the content.
func framed(length int32) int32 { return 1 + int32(bits.Len32(uint32(length)|1)+6)/7 + length }

// growth is by how much a message grows if an empty string in it is set. Kubernetes' types encode empty strings too.
func growth(text string) int32 { return framed(int32(len(text))) - framed(0) }

// measureEndpoints takes over what is known about the addresses that an earlier version has too. earlier may be nil.
func (s *Stored) measureEndpoints(e *corev1.Endpoints, earlier *Stored) {
	var known addresses.Measure
	if earlier != nil && earlier.rare != nil {
		known = earlier.rare.addresses
	}
	known = known.Next(e)
	s.rare = &rare{addresses: known}
	s.hash = known.Hash(e)
	s.length, s.metaLength = int32(known.Length(e)), int32(e.ObjectMeta.Size())
	s.size = int32(api.SizeInEnvelope(api.Endpoints, int(s.length)))
}
