package kubelet

import (
	"cmp"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/tokens"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// Launch is what the program in a container finds when it starts.
type Launch struct {
	// Args begins with the command. The entrypoint of an image is unknown: the last element of the image's name stands for it.
	Args []string
	// Env has entries of the form NAME=VALUE, sorted by name.
	Env []string
	// Files has the mounted files by their absolute paths. A path that ends with a slash is the folder of a volume.
	Files map[string][]byte
	// Unset names the variables whose source is not simulated.
	Unset []string
}

// Store has the objects of the cluster.
type Store interface {
	Get(r *api.Resource, key string) (api.Object, bool)
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
}

// launcher computes a Launch.
type launcher struct {
	Launch
	node          *Node
	store         Store
	pod           *corev1.Pod // see withDefaultLimits
	container     *corev1.Container
	nodeIP, podIP string
}

// Launch describes a container that is starting. podIP is empty in the host's network. ConfigMaps and Secrets are those of the kubelet's
// cache; the store provides what the kubelet does not watch, such as Services. Nothing changes in the simulation.
func (n *Node) Launch(pod *corev1.Pod, container, podIP string, store Store) Launch {
	k := n.current
	limited := withDefaultLimits(pod, k.config.allocatable(k.config.Capacity))
	l := &launcher{node: n, store: store, pod: limited, nodeIP: k.config.NodeIP, podIP: podIP}
	i := slices.IndexFunc(l.pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == container })
	if i < 0 {
		return Launch{}
	}
	l.container = &l.pod.Spec.Containers[i]
	variables := l.variables()
	if len(l.container.Command) == 0 {
		l.Args = []string{path.Base(runtime.Repository(l.container.Image))}
	}
	for _, word := range slices.Concat(l.container.Command, l.container.Args) {
		l.Args = append(l.Args, expand(word, variables))
	}
	l.Files = map[string][]byte{}
	for i := range l.container.VolumeMounts {
		m := &l.container.VolumeMounts[i]
		l.mount(m, cmp.Or(m.SubPath, expand(m.SubPathExpr, variables)))
	}
	if _, set := variables["HOSTNAME"]; !set { // The runtime sets it, so it cannot be expanded.
		variables["HOSTNAME"] = hostname(pod)
	}
	for _, name := range api.SortedKeys(variables) {
		l.Env = append(l.Env, name+"="+variables[name])
	}
	return l.Launch
}

// withDefaultLimits returns a pod as the downward API sees it (defaultPodLimitsForDownwardAPI): a container without a limit has that of
// its pod, or else what the node can allocate. Init containers and ephemeral ones are among its Containers.
func withDefaultLimits(pod *corev1.Pod, allocatable corev1.ResourceList) *corev1.Pod {
	pod = pod.DeepCopy()
	pod.Spec.Containers = append(pod.Spec.Containers, pod.Spec.InitContainers...)
	for _, e := range pod.Spec.EphemeralContainers {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container(e.EphemeralContainerCommon))
	}
	ofPod := api.Deref(pod.Spec.Resources, corev1.ResourceRequirements{}).Limits
	for i := range pod.Spec.Containers {
		r := &pod.Spec.Containers[i].Resources
		if r.Limits == nil {
			r.Limits = corev1.ResourceList{}
		}
		if r.Requests == nil {
			r.Requests = corev1.ResourceList{}
		}
		for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
			for _, fallback := range []corev1.ResourceList{ofPod, allocatable} {
				if limit := r.Limits[name]; limit.IsZero() {
					r.Limits[name] = fallback[name]
				}
			}
			r.Requests[name] = r.Requests[name].DeepCopy() // A request that is missing is 0.
		}
	}
	return pod
}

// object returns a ConfigMap or Secret of the pod's namespace, or nil.
func (l *launcher) object(ref reference) api.Object {
	var o api.Object
	var exists bool
	switch w := l.node.current.objects.watched[ref.cacheKey(l.pod.Namespace)]; {
	case w != nil && w.immutable != nil:
		return w.immutable
	case w != nil && w.informer.Synced():
		o, exists = w.informer.Get(l.pod.Namespace, ref.name)
	default:
		o, exists = l.store.Get(ref.resource, api.Key(l.pod.Namespace, ref.name))
	}
	if !exists {
		return nil
	}
	return o
}

// mount adds the files of a volume, except for those that another mount hides. Volumes of other types have what images write.
func (l *launcher) mount(m *corev1.VolumeMount, subPath string) {
	at, volume := path.Join("/", m.MountPath), l.volume(m.Name)
	if subPath = path.Join("/", subPath); volume != nil {
		for _, name := range volume.names() {
			rest, inside := strings.CutPrefix(path.Join("/", name)+"/", strings.TrimSuffix(subPath, "/")+"/")
			content, exists := volume.read(name)
			if file := path.Join(at, rest); inside && exists && cmp.Or(MountOf(l.container, file), m) == m {
				l.Files[file] = []byte(content)
			}
		}
	}
	lines := l.node.linesIn(l.pod.UID, m.Name)
	for _, name := range api.SortedKeys(lines) {
		// Like InVolume, this ignores a subPathExpr.
		rest, inside := strings.CutPrefix(path.Join("/", name)+"/", strings.TrimSuffix(path.Join("/", m.SubPath), "/")+"/")
		if file := path.Join(at, rest); inside && cmp.Or(MountOf(l.container, file), m) == m {
			l.Files[file] = []byte(lines[name])
		}
	}
	if _, isFile := l.Files[at]; !isFile {
		l.Files[strings.TrimSuffix(at, "/")+"/"] = nil
	}
}

// volume returns the content of a volume, or nil if the kubelet writes no files into it.
func (l *launcher) volume(name string) *written {
	i := slices.IndexFunc(l.pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == name })
	if i < 0 || l.pod.Spec.Volumes[i].Projected == nil && !changes(&l.pod.Spec.Volumes[i]) {
		return nil
	}
	f := &written{volume: &l.pod.Spec.Volumes[i], pod: l.pod, objects: map[string]api.Object{}, tokens: map[string]string{}}
	onDisk := api.Deref(l.node.files[l.pod.UID], podFiles{}).volumes[name]
	for _, ref := range needs(f.volume) {
		if key := ref.cacheKey(l.pod.Namespace); onDisk != nil && ref.name != rootCertificates {
			f.objects[key] = onDisk.objects[key]
		} else {
			f.objects[key] = l.object(ref)
		}
	}
	for _, s := range api.Deref(f.volume.Projected, corev1.ProjectedVolumeSource{}).Sources {
		if t := s.ServiceAccountToken; t != nil {
			f.tokens[path.Clean(t.Path)] = cmp.Or(api.Deref(onDisk, written{}).tokens[path.Clean(t.Path)], l.token(t))
		}
	}
	return f
}

// token stands for a token that the kubelet does not keep: see admissionSeconds. It outlasts any run, because the files of a Launch are
// never updated.
func (l *launcher) token(t *corev1.ServiceAccountTokenProjection) string {
	pod, issued := l.pod, l.pod.CreationTimestamp
	account := tokens.Ref{Name: pod.Spec.ServiceAccountName}
	if o, exists := l.store.Get(api.ServiceAccounts, api.Key(pod.Namespace, account.Name)); exists {
		account.UID = o.GetUID()
	}
	claims := tokens.Claims{
		Audiences: []string{cmp.Or(t.Audience, tokens.Issuer)}, Issuer: tokens.Issuer, Subject: serviceaccount.MakeUsername(pod.Namespace, account.Name),
		IssuedAt: issued.Unix(), NotBefore: issued.Unix(), Expires: issued.AddDate(100, 0, 0).Unix(),
		Bound: tokens.Bound{Namespace: pod.Namespace, ServiceAccount: account, Pod: &tokens.Ref{Name: pod.Name, UID: pod.UID}},
	}
	return claims.Token()
}

// names lists the paths at which a volume may have files.
func (f *written) names() (all []string) {
	var keys []corev1.KeyToPath
	var fields []corev1.DownwardAPIVolumeFile
	switch v := f.volume; {
	case v.ConfigMap != nil:
		keys = v.ConfigMap.Items
	case v.Secret != nil:
		keys = v.Secret.Items
	case v.DownwardAPI != nil:
		fields = v.DownwardAPI.Items
	default:
		for _, s := range v.Projected.Sources {
			keys = slices.Concat(keys, api.Deref(s.ConfigMap, corev1.ConfigMapProjection{}).Items, api.Deref(s.Secret, corev1.SecretProjection{}).Items)
			fields = append(fields, api.Deref(s.DownwardAPI, corev1.DownwardAPIProjection{}).Items...)
		}
	}
	for _, key := range keys {
		all = append(all, path.Clean(key.Path))
	}
	for _, field := range fields {
		all = append(all, path.Clean(field.Path))
	}
	for _, key := range api.SortedKeys(f.objects) {
		switch o := f.objects[key].(type) {
		case *corev1.ConfigMap:
			all = slices.Concat(all, api.SortedKeys(o.Data), api.SortedKeys(o.BinaryData))
		case *corev1.Secret:
			all = append(all, api.SortedKeys(o.Data)...)
		}
	}
	return append(all, api.SortedKeys(f.tokens)...)
}
