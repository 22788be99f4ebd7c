package kustomize

import (
	"crypto/sha256"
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
	inputs []fingerprint
	result Result
}

// fingerprint stands for an input whose data is not kept.
type fingerprint struct {
	path   string
	failed bool
	digest [sha256.Size]byte
}

func fingerprintOf(path string, files *fileSystem) fingerprint {
	data, err := files.read(path)
	return fingerprint{path: path, failed: err != nil, digest: sha256.Sum256(data)}
}

// Limits on the results for one request, and on the size of all that is kept.
const (
	keptVersions = 4
	keptBytes    = 64 << 20
)

// find returns a result whose inputs are still the same. It reads only what making the result again would read.
func (k *kept[Result]) find(r request, files *fileSystem) (result Result, found bool) {
	k.mutex.Lock()
	candidates := k.results[r]
	k.mutex.Unlock()
	differs := func(earlier fingerprint) bool { return fingerprintOf(earlier.path, files) != earlier }
	for _, c := range candidates {
		if !slices.ContainsFunc(c.inputs, differs) {
			return c.result, true
		}
	}
	return result, false
}

// add keeps a result of about size bytes.
func (k *kept[Result]) add(r request, files *fileSystem, result Result, size int) {
	added := keptResult[Result]{result: result}
	for _, in := range files.inputs {
		added.inputs = append(added.inputs, fingerprintOf(in.path, files))
		size += len(in.path) + sha256.Size
	}
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if k.results == nil || k.bytes > keptBytes {
		k.results = map[request][]keptResult[Result]{}
		k.bytes = 0
	}
	k.bytes += size
	earlier := k.results[r]
	k.results[r] = append([]keptResult[Result]{added}, earlier[:min(len(earlier), keptVersions-1)]...)
}
