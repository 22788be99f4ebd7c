package judges

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

func assumptions(store *cluster.Store, known func(api.Object) bool) (all []reports.Note) {
	index := map[[2]string]int{}
	add := func(o api.Object, n reports.Note) {
		if known(o) {
			return
		}
		key := [2]string{string(n.Code), n.Subject}
		i, known := index[key]
		if !known {
			i, index[key], all = len(all), len(all), append(all, n)
		}
		all[i].Objects = append(all[i].Objects, refs.Of(o))
	}
	for _, r := range api.Resources() {
		if r != api.Pods && !r.HasPodTemplate() {
			continue
		}
		for _, o := range store.List(r, "", nil) {
			for _, n := range podAssumptions(o) {
				add(o, n)
			}
		}
	}
	for _, r := range rollouts.In(store.Resources()) {
		for _, o := range store.List(r, "", nil) {
			for _, text := range rollouts.Assumptions(o) {
				add(o, assumption(codeRolloutAssumed, text, "%s", text))
			}
		}
	}
	for _, o := range store.List(api.PersistentVolumes, "", nil) {
		if local := o.(*corev1.PersistentVolume).Spec.Local; local != nil { // Otherwise it would be a FailedMount.
			add(o, assumption("local-volume", o.GetName(), "the nodes of persistentvolume %s are assumed to have the directory or disk %s", o.GetName(), local.Path))
		}
	}
	for _, o := range driversWithoutCapacities(store) {
		add(o, assumption("storage-capacity", o.GetName(),
			"the driver %s is assumed to have room on every node, because it has no CSIStorageCapacity objects", o.GetName()))
	}
	for i := range all {
		all[i].Objects = refs.Distinct(all[i].Objects)
	}
	slices.SortFunc(all, func(a, b reports.Note) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Subject, b.Subject))
	})
	return all
}

// driversWithoutCapacities returns the drivers that should publish the capacity of their classes, but have no objects for any of them.
func driversWithoutCapacities(store *cluster.Store) (all []api.Object) {
	for _, driver := range api.Items[*storagev1.CSIDriver](store.List(api.CSIDrivers, "", nil)) {
		if !api.Deref(driver.Spec.StorageCapacity, false) {
			continue
		}
		var classes []string
		for _, class := range api.Items[*storagev1.StorageClass](store.List(api.StorageClasses, "", nil)) {
			if class.Provisioner == driver.Name {
				classes = append(classes, class.Name)
			}
		}
		isOwn := func(o api.Object) bool {
			return slices.Contains(classes, o.(*storagev1.CSIStorageCapacity).StorageClassName)
		}
		if len(classes) > 0 && !slices.ContainsFunc(store.List(api.CSIStorageCapacities, "", nil), isOwn) {
			all = append(all, driver)
		}
	}
	return all
}

// podAssumptions lists what the pods of one object need.
func podAssumptions(o api.Object) (all []reports.Note) {
	_, spec := podsOf(o)
	if spec == nil {
		return nil
	}
	assumedBy(spec, func(what, name string) {
		all = append(all, assumption("host-file", what+" "+name, "every node is assumed to have %s %s", what, name))
	})
	nonRootImages(spec, func(image string) {
		all = append(all, assumption("image-user", image,
			"the image %s is assumed to name a user by number other than root, since runAsNonRoot is set without runAsUser", image))
	})
	return append(all, foldersForReading(spec)...)
}

// mustExist are the types of hostPath volumes that the kubelet does not create.
var mustExist = map[corev1.HostPathType]string{
	corev1.HostPathDirectory: "the directory", corev1.HostPathFile: "the file", corev1.HostPathSocket: "the socket",
	corev1.HostPathCharDev: "the character device", corev1.HostPathBlockDev: "the block device",
}

func assumedBy(spec *corev1.PodSpec, add func(what, name string)) {
	profiles := func(seccomp *corev1.SeccompProfile, armor *corev1.AppArmorProfile) {
		if seccomp != nil && seccomp.LocalhostProfile != nil {
			add("the seccomp profile", *seccomp.LocalhostProfile)
		}
		if armor != nil && armor.LocalhostProfile != nil {
			add("the AppArmor profile", *armor.LocalhostProfile)
		}
	}
	if s := spec.SecurityContext; s != nil {
		profiles(s.SeccompProfile, s.AppArmorProfile)
	}
	for _, list := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range list {
			if s := list[i].SecurityContext; s != nil {
				profiles(s.SeccompProfile, s.AppArmorProfile)
			}
		}
	}
	for i := range spec.Volumes {
		if h := spec.Volumes[i].HostPath; h != nil && h.Type != nil && mustExist[*h.Type] != "" {
			add(mustExist[*h.Type], h.Path)
		}
	}
}

// nonRootImages calls add for the images that must name a user other than root, since nothing in the pod does.
func nonRootImages(spec *corev1.PodSpec, add func(image string)) {
	podNonRoot, podUser := false, false
	if s := spec.SecurityContext; s != nil {
		podNonRoot, podUser = api.Deref(s.RunAsNonRoot, false), s.RunAsUser != nil
	}
	for _, list := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range list {
			nonRoot, user := podNonRoot, podUser
			if s := list[i].SecurityContext; s != nil {
				nonRoot, user = api.Deref(s.RunAsNonRoot, nonRoot), user || s.RunAsUser != nil
			}
			if nonRoot && !user {
				add(list[i].Image)
			}
		}
	}
}

// foldersForReading returns what must exist on claims' volumes that are mounted for reading. Elsewhere the kubelet creates the subPath of a
// mount; there the container fails with CreateContainerConfigError (pkg/kubelet/kubelet_pods.go, makeMounts).
func foldersForReading(spec *corev1.PodSpec) (all []reports.Note) {
	for _, list := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range list {
			for _, m := range list[i].VolumeMounts {
				at := slices.IndexFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })
				if at < 0 || m.SubPath == "" {
					continue
				}
				if claim := spec.Volumes[at].PersistentVolumeClaim; claim != nil && claim.ReadOnly {
					all = append(all, assumption("volume-folder", claim.ClaimName+" "+m.SubPath,
						"the volume of claim %s is assumed to have %s, which the kubelet cannot create on a volume for reading", claim.ClaimName, m.SubPath))
				}
			}
		}
	}
	return all
}
