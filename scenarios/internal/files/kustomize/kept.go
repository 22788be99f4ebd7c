package kustomize

import (
	"slices"
	"sync"

	"sigs.k8s.io/kustomize/api/types"
)

// kept has earlier results, each with the answers that it was made from. The versions of a change, and the clusters of a repository,
// have most of their kustomizations in common.
type kept[Result any] struct {
	mutex   sync.Mutex
	results map[request][]keptResult[Result]
	bytes   int
}

type request struct {
	folder       string
	restrictions types.LoadRestrictions
}

type keptResult[Result any] struct {
	inputs []input
	result Result
}

// Limits on the results for one request, and on the size of all inputs.
const (
	keptVersions = 4
	keptBytes    = 64 << 20
)

// find returns a result whose inputs are still the same. It reads only what making the result again would read.
func (k *kept[Result]) find(r request, files *fileSystem) (result Result, found bool) {
	k.mutex.Lock()
	candidates := k.results[r]
	k.mutex.Unlock()
	for _, c := range candidates {
		if !slices.ContainsFunc(c.inputs, files.differs) {
			return c.result, true
		}
	}
	return result, false
}

func (k *kept[Result]) add(r request, files *fileSystem, result Result) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if k.results == nil || k.bytes > keptBytes {
		k.results = map[request][]keptResult[Result]{}
		k.bytes = 0
	}
	for _, in := range files.inputs {
		k.bytes += len(in.path) + len(in.data)
	}
	earlier := k.results[r]
	k.results[r] = append([]keptResult[Result]{{files.inputs, result}}, earlier[:min(len(earlier), keptVersions-1)]...)
}
