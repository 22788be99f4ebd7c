package mistakes

import (
	"reflect"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/reports"
)

// PostgreSQL does not open the files of another major version. Its usual images do not convert them.

var (
	// postgresImage matches the name and the major version of these images, from version 10 on.
	postgresImage = regexp.MustCompile(`^((?:[^:]*/|[^/]*:\d+/.*)?(?:postgres|postgresql|postgis)):([1-9]\d)(?:[.@-]|$)`)
	isDataFolder  = regexp.MustCompile(`^/(var/lib/postgresql|bitnami/postgresql)(/|$)`).MatchString
)

// unreadableData returns a mistake if a database gets another major version, and keeps the volume and the folder of its data.
func (c *container) unreadableData(old *container) []Mistake {
	now, before := postgresImage.FindStringSubmatch(c.Image), postgresImage.FindStringSubmatch(old.Image)
	if now == nil || before == nil || now[1] != before[1] || now[2] == before[2] || len(c.Command) > 0 {
		return nil
	}
	i := slices.IndexFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return isDataFolder(m.MountPath) })
	if i < 0 || !c.keeps(c.VolumeMounts[i], old) || c.valueOf("PGDATA") != old.valueOf("PGDATA") || c.hasPreparation {
		return nil
	}
	text := "runs PostgreSQL " + now[2] + " on the data of version " + before[2] + ", which it cannot open; convert or restore the data"
	return []Mistake{{Object: c.workload, Others: []reports.Ref{c.workload}, Text: text}}
}

// keeps reports whether a mount has the same lasting files as in the old version. One without a volume is for a StatefulSet's claim.
func (c *container) keeps(mount corev1.VolumeMount, old *container) bool {
	isSame := func(m corev1.VolumeMount) bool { return reflect.DeepEqual(m, mount) }
	volume := c.volumeOf(mount)
	isLasting := volume.EmptyDir == nil && volume.Ephemeral == nil
	return isLasting && slices.ContainsFunc(old.VolumeMounts, isSame) && reflect.DeepEqual(volume, old.volumeOf(mount))
}

func (c *container) valueOf(variable string) string {
	if i := slices.IndexFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == variable }); i >= 0 {
		return c.Env[i].Value
	}
	return ""
}

// mayConvert matches the init containers that may prepare the data for a new version.
var mayConvert = regexp.MustCompile(`(?i)upgrad|migrat|postgres|restore`).MatchString

func hasPreparation(spec *corev1.PodSpec) bool {
	return slices.ContainsFunc(spec.InitContainers, func(c corev1.Container) bool { return mayConvert(c.Name + " " + c.Image) })
}
