// Package imagelocality prefers nodes that already have the pod's images, depending on their size. Images that few
// nodes have count less; otherwise all pods with an image would be scheduled on the first node that has pulled it.
package imagelocality

import (
	"encoding/binary"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// The range of image sizes that affect the score. The upper bound applies per container
// (pkg/scheduler/framework/plugins/imagelocality/image_locality.go).
const (
	mb                    = 1024 * 1024
	minThreshold          = 23 * mb
	maxContainerThreshold = 1000 * mb
)

// ImageLocality is a Score plugin.
type ImageLocality struct {
	symbols *framework.Symbols
	state   framework.StateKey
	// countsVolumes raises the upper bound for each image volume too (kubernetes/kubernetes pull request 138951).
	countsVolumes bool
}

// New returns the plugin.
func New(h *framework.Handle) *ImageLocality {
	return &ImageLocality{symbols: h.Symbols, state: h.NewStateKey(), countsVolumes: h.Minor >= 37}
}

func (*ImageLocality) Name() string { return names.ImageLocality }

// wanted contains those of the pod's images that exist on any node.
type wanted struct {
	images []framework.ImageID
	count  int64 // of the images that raise the upper bound, on a node or not
}

// PreScore looks up the pod's images. It never returns Skip: without images, the plugin's score is 0.
func (p *ImageLocality) PreScore(c *framework.Cycle, _ []int32) *framework.Status {
	w := &wanted{}
	framework.ImageNames(c.Pod.Pod, func(name string) {
		w.count++
		if id := p.symbols.LookupImage(name); id != 0 {
			w.images = append(w.images, id)
		}
	})
	if spec := &c.Pod.Pod.Spec; !p.countsVolumes {
		w.count = int64(len(spec.InitContainers) + len(spec.Containers))
	}
	c.Write(p.state, w)
	return nil
}

// Score returns the sum of the sizes of the pod's images on the node, each multiplied by the proportion of nodes that
// have the image.
func (p *ImageLocality) Score(c *framework.Cycle, node *framework.NodeInfo) (int64, *framework.Status) {
	w := framework.StateOf[wanted](c, p.state)
	return score(c, w, node), nil
}

// ScoreSlots implements framework.ColumnScorer.
func (p *ImageLocality) ScoreSlots(c *framework.Cycle, slots []int32, scores []int64) {
	w := framework.StateOf[wanted](c, p.state)
	if len(w.images) == 0 {
		return // The scores are already zero.
	}
	for i, slot := range slots {
		scores[i] = score(c, w, c.Snapshot.Nodes[slot])
	}
}

// AppendLocalScoreClass implements framework.LocalScorer.
func (p *ImageLocality) AppendLocalScoreClass(key []byte, c *framework.Cycle) []byte {
	w := framework.StateOf[wanted](c, p.state)
	if key = binary.AppendUvarint(key, uint64(len(w.images))); len(w.images) == 0 {
		return key
	}
	for _, id := range w.images {
		key = binary.AppendUvarint(key, uint64(id))
	}
	key = binary.AppendUvarint(key, uint64(w.count))
	return binary.AppendUvarint(key, uint64(c.Snapshot.Len()))
}

func score(c *framework.Cycle, w *wanted, node *framework.NodeInfo) int64 {
	var sum int64
	for _, id := range w.images {
		if i, found := slices.BinarySearchFunc(node.Images, id, byID); found {
			sum += scaled(&node.Images[i], c.Snapshot.Len())
		}
	}
	return priority(sum, w.count)
}

func byID(i framework.ImageSummary, id framework.ImageID) int { return int(i.ID) - int(id) }

func scaled(i *framework.ImageSummary, nodes int) int64 {
	spread := float64(i.NumNodes) / float64(nodes)
	return int64(float64(i.Size) * spread)
}

func priority(sum, containers int64) int64 {
	maxThreshold := maxContainerThreshold * containers
	sum = min(max(sum, minThreshold), maxThreshold)
	return framework.MaxNodeScore * (sum - minThreshold) / (maxThreshold - minThreshold)
}

// Signable implements framework.SignPlugin.
func (*ImageLocality) Signable(*corev1.Pod) bool { return true }

// Fragments implements framework.SignPlugin. The signature contains the set of the containers' images.
func (*ImageLocality) Fragments() []framework.SignFragment {
	return []framework.SignFragment{{Name: "images", Append: func(key []byte, pod *corev1.Pod) []byte {
		var images []string
		for _, containers := range [][]corev1.Container{pod.Spec.Containers, pod.Spec.InitContainers} {
			for i := range containers {
				images = append(images, framework.NormalizeImage(containers[i].Image))
			}
		}
		slices.Sort(images)
		return helper.AppendStrings(key, slices.Compact(images))
	}}}
}
