package apiserver

import (
	"encoding/binary"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// identify returns the UID of a new object. It is a keyed draw of the object's role, and of how many objects were created in that role
// before: for example the third pod of the second ReplicaSet of the Deployment web.
//
// A UID is therefore the same in two runs with one seed, whenever the object is created and whatever its spec says. So is the suffix of
// a generated name, which follows from the UID. Other components key their draws by UIDs, and may sort by them.
func (s *Server) identify(r *api.Resource, obj api.Object) types.UID {
	if r == api.Events || r == api.EventsV1 { // Nothing is drawn for them, and each would need a counter.
		return s.newUID()
	}
	luck := s.process.DrawNext(roleOf(s.config.Origin.Text(r.Group).Text(r.Name), r, obj))
	return uuid(uint64(luck.Of(0)), uint64(luck.Of(1)))
}

// roleOf adds to a key what tells an object from others of its kind. It leaves out names that contain a template's hash or a time.
func roleOf(kind sim.Key, r *api.Resource, obj api.Object) sim.Key {
	m := api.Meta(obj)
	owner := api.ControllerOf(m)
	if owner == nil {
		if m.Name == "" {
			return kind.Text(m.Namespace).Text(m.GenerateName)
		}
		return kind.Text(m.Namespace).Text(m.Name)
	}
	role := kind.Text(string(owner.UID))
	if pod, isPod := obj.(*corev1.Pod); isPod && m.Name == "" {
		return role.Text(api.TargetNode(pod)).Text(m.Annotations[batchv1.JobCompletionIndexAnnotation])
	}
	if r == api.ReplicaSets || r == api.ControllerRevisions || owner.Kind == "CronJob" || owner.Kind == api.Pods.Kind {
		return role
	}
	return role.Text(m.Name)
}

// newUID returns a UID that depends on the time. It is for what needs no identity.
func (s *Server) newUID() types.UID {
	return uuid(s.draws.Uint64(purposeUID), s.draws.Uint64(purposeUID))
}

const hexDigits = "0123456789abcdef"

// uuid formats random bits as a UUID (version 4, RFC 9562).
func uuid(high, low uint64) types.UID {
	high = high&^0xf000 | 0x4000
	low = low&^(3<<62) | 2<<62
	var raw [16]byte
	binary.BigEndian.PutUint64(raw[:8], high)
	binary.BigEndian.PutUint64(raw[8:], low)
	var text [36]byte
	at := 0
	for i, b := range raw {
		if i == 4 || i == 6 || i == 8 || i == 10 {
			text[at] = '-'
			at++
		}
		text[at], text[at+1] = hexDigits[b>>4], hexDigits[b&15]
		at += 2
	}
	return types.UID(text[:])
}
