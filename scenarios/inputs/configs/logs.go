package configs

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// The kubelet's defaults for the rotation of logs (pkg/kubelet/apis/config/v1beta1/defaults.go).
const (
	defaultLogBytes = 10 << 20
	defaultLogFiles = 5
)

// screenLogRotation warns if the given settings would keep logs smaller than an image describes them, and returns the other settings.
func (r *Reader) screenLogRotation(given []format.Setting) []format.Setting {
	size, files := last(given, "containerLogMaxSize"), last(given, "containerLogMaxFiles")
	named, bytes := files, int64(defaultLogBytes)
	if size != nil {
		q, err := resource.ParseQuantity(size.Value)
		if err != nil {
			return given
		}
		named, bytes = size, q.Value()
	}
	if named == nil || bytes <= 0 || r.MostLogBytes/max(countOf(files, defaultLogFiles), 1) <= bytes {
		return given
	}
	r.add(assumption(*named, "logs are not rotated, so they exceed this limit: give their size after rotation in the image's usage.logs"))
	return without(without(slices.Clone(given), "containerLogMaxSize"), "containerLogMaxFiles")
}
