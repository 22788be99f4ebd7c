package api

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/fauxkube/fauxkube/sim/content"
)

// What package content should know of these types: a quantity's text repeats its value, Response hashes the items of a
// list, and lists of resources are frequent.
var (
	_ = content.Leave[resource.Quantity]("s")
	_ = content.Leave[List]("Items")
	_ = content.Leave[bareRequest]("Object", "Cause", "Bounded", "WantsWarnings", "Reopener")
	_ = content.Leave[Author]("Cause", "Path")
	_ = content.Leave[bare]("Object", "List", "ResourceVersion")
	_ = content.Map[corev1.ResourceList]()
)

// bare is a response without what it shows.
type bare Response

// bareRequest is a request without its object.
type bareRequest Request

// Hash is that of the content.
func (r *Request) Hash() uint64 {
	h := content.Hash((*bareRequest)(r))
	if r.ObjectHash != 0 {
		return h
	}
	return content.Mix(h, content.Hash(r.Object))
}

// Hash is that of the name: there is one Resource per kind.
func (r *Resource) Hash() uint64 { return r.hash }

// Hash is that of the name: who is in which group does not change.
func (u *User) Hash() uint64 {
	if u.hash != 0 {
		return u.hash
	}
	return hashName(u.Name)
}

func hashName(name string) uint64 { return content.Text(0, name) }

// Hash is that of the patch as it would be sent. What Apply does shows in the object that comes of it.
func (p *PatchBody) Hash() uint64 {
	h := content.Text(content.Text(uint64(p.SizeBytes), string(p.Type)), string(p.Data))
	if p.Force {
		h = content.Mix(h, 1)
	}
	return h
}

// Hash is that of the content.
func (r *Response) Hash() uint64 {
	h := content.Hash((*bare)(r))
	if r.Object != nil {
		h = content.Mix(h, hashShown(r.Object, r.Stored))
	}
	if r.List != nil {
		h = content.Mix(content.Mix(h, content.Hash(r.List)), uint64(len(r.List.Items)))
		for _, o := range r.List.Items {
			h = content.Mix(h, hashShown(o, r.Stored))
		}
	}
	return h
}

// Hash is that of the content.
func (b *WatchBatch) Hash() uint64 {
	var h uint64
	for i := range b.Events {
		e := &b.Events[i]
		h = content.Mix(content.Text(h, string(e.Type)), hashShown(e.Object, b.Stored))
		if e.Type == watch.Bookmark {
			h = content.Mix(h, content.Hash(Meta(e.Object).Annotations))
		}
	}
	return h
}

// hashShown is the hash of an object in an answer. The content of a stored one was hashed when it was stored: its name and
// resource version say which it is.
func hashShown(o Object, stored bool) uint64 {
	if !stored {
		return content.Hash(o)
	}
	m := Meta(o)
	return content.Text(content.Text(content.Text(0, m.ResourceVersion), m.Name), m.Namespace)
}
