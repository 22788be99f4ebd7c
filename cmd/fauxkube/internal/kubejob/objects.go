package kubejob

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	strictjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// Spec says what a Job does.
type Spec struct {
	// Command is the verb, for the name of the Job. Origin tells the Jobs of different users with the same command apart.
	Command, Origin string
	// Image must have the build Build.
	Image, Build string
	// Parallelism is Shards if it is 0. Jobs is the number of runs side by side in a pod, and follows CPU if it is 0.
	Shards, Parallelism, Jobs int
	CPU, Memory               quantity.Quantity
	// Deadline ends a Job whose pods never start, so that TTL applies to it too.
	Deadline time.Duration
	// PodTemplate is a strategic merge patch in YAML for the template of the pods, or nil.
	PodTemplate []byte
	Inputs      []byte `json:"-"`
}

const (
	// TTL is how long a finished Job waits for its client. It covers a weekend.
	TTL = 72 * time.Hour
	// retries is how often a shard is begun again after a failure that is not a disruption by the cluster.
	retries = 3
	// user is the ID of the image's user.
	user = 65532

	// The exit statuses of the program after which a pod is not replaced.
	statusBadInput, statusBug = 2, 3

	containerName = "fauxkube"
	scratch       = "/tmp"
	// credentials is where the ServiceAccount admission plugin mounts the token.
	credentials = "/var/run/secrets/kubernetes.io/serviceaccount"

	nameLabel, jobLabel = "app.kubernetes.io/name", "fauxkube.dev/job"
	// prefixAnnotation begins the names of what a Job owns. It has a random part, because the garbage collector may still be deleting
	// the objects of an earlier Job with the same name.
	prefixAnnotation = "fauxkube.dev/prefix"
	buildAnnotation  = "fauxkube.dev/build"
	// shippedAnnotation is set when all that the Job owns exists.
	shippedAnnotation = "fauxkube.dev/shipped"
)

// Name returns the name of the Job. It is equal for equal Specs.
func (s *Spec) Name() string {
	text, _ := json.Marshal(s) // It has only numbers and texts.
	return fmt.Sprintf("fauxkube-%s-%.12s", s.Command, checksum(append(text, checksum(s.Inputs)...)))
}

func labels(job string) map[string]string {
	return map[string]string{nameLabel: "fauxkube", jobLabel: job}
}

func ownedBy(job string, uid types.UID) metav1.ObjectMeta {
	return metav1.ObjectMeta{Labels: labels(job), OwnerReferences: []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: job, UID: uid}}}
}

// job returns the suspended Job. suffix is the random part of prefixAnnotation.
func (s *Spec) job(suffix string) (*batchv1.Job, error) {
	if n := countChunks(s.Inputs); n > inputChunks {
		return nil, fmt.Errorf("the inputs have %d MB when they are compressed, and at most %d MB are shipped", n, inputChunks)
	}
	name := s.Name()
	prefix := name + "-" + suffix
	template, err := patched(s.template(name, prefix), s.PodTemplate)
	if err != nil {
		return nil, &TemplateError{err}
	}
	return &batchv1.Job{
		TypeMeta:   metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"},
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels(name), Annotations: map[string]string{prefixAnnotation: prefix, buildAnnotation: s.Build}},
		Spec: batchv1.JobSpec{
			CompletionMode: new(batchv1.IndexedCompletion), Completions: new(int32(s.Shards)), Parallelism: new(int32(min(cmp.Or(s.Parallelism, s.Shards), s.Shards))),
			Suspend: new(true), BackoffLimitPerIndex: new(int32(retries)), TTLSecondsAfterFinished: new(int32(TTL / time.Second)),
			ActiveDeadlineSeconds: new(int64(max(1, s.Deadline/time.Second))),
			PodFailurePolicy: &batchv1.PodFailurePolicy{Rules: []batchv1.PodFailurePolicyRule{
				{
					Action:          batchv1.PodFailurePolicyActionIgnore,
					OnPodConditions: []batchv1.PodFailurePolicyOnPodConditionsPattern{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}},
				},
				{
					Action: batchv1.PodFailurePolicyActionFailIndex, // Bad input and bugs repeat.
					OnExitCodes: &batchv1.PodFailurePolicyOnExitCodesRequirement{
						ContainerName: new(containerName), Operator: batchv1.PodFailurePolicyOnExitCodesOpIn, Values: []int32{statusBadInput, statusBug},
					},
				},
			}},
			Template: template,
		},
	}, nil
}

func (s *Spec) template(name, prefix string) corev1.PodTemplateSpec {
	cores := int(max(1, s.CPU.MilliValue()/1000))
	resources := func(storage string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: s.CPU, corev1.ResourceMemory: s.Memory, corev1.ResourceEphemeralStorage: quantity.MustParse(storage)}
	}
	uid := &corev1.ObjectFieldSelector{FieldPath: "metadata.labels['" + batchv1.ControllerUidLabel + "']"}
	return corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: labels(name)},
		Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever, ServiceAccountName: prefix, AutomountServiceAccountToken: new(true), EnableServiceLinks: new(false),
			NodeSelector: map[string]string{corev1.LabelOSStable: "linux"},
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(user)), RunAsGroup: new(int64(user)),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Volumes: []corev1.Volume{{Name: "scratch", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}},
			Containers: []corev1.Container{{
				Name: containerName, Image: s.Image, WorkingDir: scratch,
				Args: []string{
					PodVerb, "--build=" + s.Build, "--index=$(JOB_COMPLETION_INDEX)", "--shards=" + strconv.Itoa(s.Shards), "--jobs=" + strconv.Itoa(cmp.Or(s.Jobs, cores)),
					"--job=" + name, "--uid=$(JOB_UID)", "--prefix=" + prefix, "--inputs=" + checksum(s.Inputs),
					"--host=$(KUBERNETES_SERVICE_HOST)", "--port=$(KUBERNETES_SERVICE_PORT)", "--credentials=" + credentials,
				},
				Env: []corev1.EnvVar{
					{Name: "JOB_UID", ValueFrom: &corev1.EnvVarSource{FieldRef: uid}}, {Name: "TMPDIR", Value: scratch},
					// Without it the collector lets garbage grow beyond a small limit. The rest is for the program's code and stacks.
					{Name: "GOMEMLIMIT", Value: strconv.FormatInt(s.Memory.Value()/10*8, 10)},
				},
				Resources:                corev1.ResourceRequirements{Requests: resources("1Gi"), Limits: resources("10Gi")},
				VolumeMounts:             []corev1.VolumeMount{{Name: "scratch", MountPath: scratch}},
				TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError, // The client shows the error without reading logs.
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		},
	}
}

// TemplateError is a mistake in Spec.PodTemplate.
type TemplateError struct{ error }

func patched(template corev1.PodTemplateSpec, patch []byte) (result corev1.PodTemplateSpec, err error) {
	if patch == nil {
		return template, nil
	}
	if patch, err = yaml.YAMLToJSONStrict(patch); err != nil {
		return result, err
	}
	text, err := json.Marshal(template)
	if err != nil {
		return result, err
	}
	if text, err = strategicpatch.StrategicMergePatch(text, patch, result); err != nil {
		return result, fmt.Errorf("want the fields metadata and spec of a pod: %w", err)
	}
	unknown, err := strictjson.UnmarshalStrict(text, &result)
	if err = errors.Join(append(unknown, err)...); err != nil {
		return result, err
	}
	if len(result.Spec.Containers) != 1 || result.Spec.Containers[0].Name != containerName {
		return result, fmt.Errorf("spec.containers: want only the container %s; a sidecar belongs in initContainers", containerName)
	}
	return result, nil
}

// dependent is an object that a Job owns.
type dependent struct {
	resource resource
	object   runtime.Object
}

// hasOwnAccount reports whether the pods have a ServiceAccount that is made for them.
func hasOwnAccount(job *batchv1.Job) bool {
	return job.Spec.Template.Spec.ServiceAccountName == job.Annotations[prefixAnnotation]
}

// dependents returns what the client creates for a Job, in order.
func (s *Spec) dependents(job *batchv1.Job) (all []dependent) {
	prefix, meta := job.Annotations[prefixAnnotation], ownedBy(job.Name, job.UID)
	meta.Name, meta.Namespace = prefix, job.Namespace
	chunks := cut(inputName(prefix), s.Inputs, meta)
	if hasOwnAccount(job) {
		read := rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{secrets.Resource}, Verbs: []string{"get"}}
		write := rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{secrets.Resource}, Verbs: []string{"create", "patch"}}
		write.ResourceNames = []string{progressName(prefix)}
		for _, c := range chunks {
			read.ResourceNames = append(read.ResourceNames, c.Name)
		}
		for shard := range s.Shards {
			for i := range resultChunks / s.Shards {
				write.ResourceNames = append(write.ResourceNames, chunkName(resultName(prefix, shard+1), i))
			}
		}
		rbac := func(kind string) metav1.TypeMeta {
			return metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: kind}
		}
		all = []dependent{
			{serviceAccounts, &corev1.ServiceAccount{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: rbacv1.ServiceAccountKind}, ObjectMeta: meta}},
			{roles, &rbacv1.Role{TypeMeta: rbac("Role"), ObjectMeta: meta, Rules: []rbacv1.PolicyRule{read, write}}},
			{roleBindings, &rbacv1.RoleBinding{
				TypeMeta: rbac("RoleBinding"), ObjectMeta: meta, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: prefix},
				Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: prefix, Namespace: job.Namespace}},
			}},
		}
	}
	for _, c := range chunks {
		c.Immutable = new(true)
		all = append(all, dependent{secrets, c})
	}
	meta.Name = progressName(prefix)
	return append(all, dependent{secrets, &corev1.Secret{TypeMeta: chunks[0].TypeMeta, ObjectMeta: meta, Type: secretType}})
}

// Print writes the objects that Start would create as YAML, without the data of the Secrets. namespace may be empty.
func (s *Spec) Print(w io.Writer, namespace string) error {
	job, err := s.job("xxxxx")
	if err != nil {
		return err
	}
	job.Namespace, job.UID = namespace, "UID-OF-THE-JOB"
	all := s.dependents(job)
	job.UID = ""
	out := []byte("# For reading, not for kubectl apply: the data of the Secrets is left out, and xxxxx is drawn when the Job is created.\n")
	out = append(out, "# The Job is created suspended, and is resumed when the other objects exist.\n"...)
	for _, d := range slices.Insert(all, 0, dependent{jobs, job}) {
		out = append(out, "---\n"...)
		if secret, ok := d.object.(*corev1.Secret); ok && secret.Data != nil {
			out, secret.Data = fmt.Appendf(out, "# %d bytes of data are not shown.\n", len(secret.Data[dataKey])), nil
		}
		if role, ok := d.object.(*rbacv1.Role); ok {
			names := role.Rules[1].ResourceNames
			out = fmt.Appendf(out, "# The second rule names %d Secrets, one for each MB that a shard may deliver. Only the first two and the last are shown.\n", len(names))
			role.Rules[1].ResourceNames = slices.Delete(names, 2, len(names)-1)
		}
		text, err := yaml.Marshal(d.object)
		if err != nil {
			return err
		}
		out = append(out, text...)
	}
	_, err = w.Write(out)
	return err
}
