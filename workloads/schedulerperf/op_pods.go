package schedulerperf

import (
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// createPods creates pods in a namespace, by default a new one, and waits until all have been bound.
type createPods struct {
	Opcode string `json:"opcode"`
	amount
	CountMultiplierParam              string          `json:"countMultiplierParam"`
	SignatureBatchSize                int             `json:"signatureBatchSize"`
	SignatureBatchSizeParam           string          `json:"signatureBatchSizeParam"`
	TemplateParams                    templateParams  `json:"templateParams"`
	SteadyState                       bool            `json:"steadyState"`
	SteadyStateParam                  string          `json:"steadyStateParam"`
	Duration                          metav1.Duration `json:"duration"`
	DurationParam                     string          `json:"durationParam"`
	CollectMetrics                    bool            `json:"collectMetrics"`
	Namespace                         string          `json:"namespace"`
	PodTemplatePath                   string          `json:"podTemplatePath"`
	SkipWaitToCompletion              bool            `json:"skipWaitToCompletion"`
	PersistentVolumeTemplatePath      string          `json:"persistentVolumeTemplatePath"`
	PersistentVolumeClaimTemplatePath string          `json:"persistentVolumeClaimTemplatePath"`
}

func (o *createPods) prepare(e *environment) (step, error) {
	count, err := o.of(e.params, 0)
	if err != nil {
		return nil, err
	}
	multiplier, err := amount{CountParam: o.CountMultiplierParam}.of(e.params, 1)
	if err != nil {
		return nil, err
	}
	count *= multiplier
	steady, duration := o.SteadyState, time.Duration(0)
	if o.SteadyStateParam != "" {
		if steady, err = lookUp[bool](e.params, o.SteadyStateParam); err != nil {
			return nil, err
		}
	}
	if duration, err = durationOf(o.Duration.Duration, o.DurationParam, e.params); err != nil {
		return nil, err
	}
	switch {
	case o.CollectMetrics && o.SkipWaitToCompletion:
		return nil, errors.New("collectMetrics and skipWaitToCompletion cannot be true at the same time")
	case steady && o.SkipWaitToCompletion:
		return nil, errors.New("skipWaitToCompletion and steadyState cannot be true at the same time")
	case steady && (duration <= 0 || count == 0):
		return nil, errors.New("when creating pods in a steady state, the test duration and the count must be > 0")
	}
	maker, err := o.maker(e, count)
	if err != nil {
		return nil, err
	}
	return func(r *runner, t *sim.Task) error {
		namespace := o.Namespace
		if namespace == "" {
			namespace = fmt.Sprintf("namespace-%d", r.index)
		}
		if err := r.ensureNamespace(t, namespace); err != nil {
			return err
		}
		if o.CollectMetrics {
			if err := r.collect(namespace, []string{namespace}, nil); err != nil {
				return err
			}
		}
		if err := o.run(r, t, podSet{maker, namespace, count}, steady, duration); err != nil || !o.CollectMetrics {
			return err
		}
		return r.stop()
	}, nil
}

func (o *createPods) run(r *runner, t *sim.Task, set podSet, steady bool, duration time.Duration) error {
	if steady {
		return set.churn(r, t, duration)
	}
	if err := set.create(r, t); err != nil {
		return err
	}
	if o.SkipWaitToCompletion {
		r.awaited[set.namespace] += set.count
		return nil
	}
	return r.wait(t, set.namespace, nil, set.count, false)
}

// podMaker creates pods from templates.
type podMaker struct {
	pods   *source[*corev1.Pod]
	claim  *corev1.PersistentVolumeClaim // nil for pods without volumes
	volume *corev1.PersistentVolume
	// batch is the number of consecutive pods that get the same label "signature". It is 0 for the default pod, which has none.
	batch int
}

func (o *createPods) maker(e *environment, count int) (*podMaker, error) {
	file := o.PodTemplatePath
	if file == "" {
		file = e.run.testCase.DefaultPodTemplatePath
	}
	m := &podMaker{pods: &source[*corev1.Pod]{fixed: &basePod}}
	batch, err := amount{CountParam: o.SignatureBatchSizeParam}.of(e.params, o.SignatureBatchSize)
	if err != nil {
		return nil, fmt.Errorf("signatureBatchSize: %w", err)
	}
	if file != "" {
		m.batch = max(batch, 1)
		m.pods, err = newSource(e, file, count, o.TemplateParams, typed[corev1.Pod])
	} else {
		_, err = o.TemplateParams.resolve(e.params)
	}
	if err != nil {
		return nil, err
	}
	if o.PersistentVolumeClaimTemplatePath == "" {
		return m, nil
	}
	claims, err := newSource(e, o.PersistentVolumeClaimTemplatePath, 1, nil, typed[corev1.PersistentVolumeClaim])
	if err != nil {
		return nil, err
	}
	if o.PersistentVolumeTemplatePath == "" {
		return nil, errors.New("persistentVolumeTemplatePath must be set beside persistentVolumeClaimTemplatePath")
	}
	volumes, err := newSource(e, o.PersistentVolumeTemplatePath, 1, nil, typed[corev1.PersistentVolume])
	if err != nil {
		return nil, err
	}
	if m.claim, err = claims.object(0, 1); err != nil {
		return nil, err
	}
	m.volume, err = volumes.object(0, 1)
	return m, err
}

// basePod is upstream's default pod (util.go, makeBasePod; test/utils/runners.go, MakePodSpec).
var basePod = func() *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{GenerateName: "pod-"}}
	resources := api.Quantities("cpu", "100m", "memory", "500Mi")
	p.Spec.Containers = []corev1.Container{{
		Name: "pause", Image: "registry.k8s.io/pause:3.10.1", Ports: []corev1.ContainerPort{{ContainerPort: 80}},
		Resources: corev1.ResourceRequirements{Limits: resources, Requests: resources},
	}}
	return p
}()

// podSet is a number of pods in a namespace.
type podSet struct {
	*podMaker
	namespace string
	count     int
}

// creators is the number of upstream's concurrent requests (test/utils/runners.go, CreatePod).
const creators = 30

// create creates the pods with several concurrent requests.
func (s podSet) create(r *runner, t *sim.Task) error {
	next, failed := 0, error(nil)
	var workers []*sim.Task
	for range min(creators, s.count) {
		workers = append(workers, r.process.Go("scheduler_perf.create", func(t *sim.Task) {
			for next < s.count && failed == nil {
				index := next
				next++
				if err := s.createOne(r, t, index); err != nil {
					failed = err
				}
			}
		}))
	}
	for _, w := range workers {
		t.Wait(sim.Forever, w)
	}
	return failed
}

func (s podSet) createOne(r *runner, t *sim.Task, index int) error {
	pod, err := s.pods.object(index, s.count)
	if err != nil {
		return err
	}
	pod = api.Shallow(pod)
	pod.Namespace = s.namespace
	if s.batch > 0 {
		pod.Labels = labels.Merge(pod.Labels, labels.Set{"signature": fmt.Sprint("signature-label-", index/s.batch)})
	}
	if s.claim != nil {
		claim := fmt.Sprintf("pvc-%d", index)
		if err := s.createVolume(r, t, claim, fmt.Sprintf("%s-vol-%d", s.namespace, index)); err != nil {
			return err
		}
		pod.Spec.Volumes = []corev1.Volume{{Name: "vol", VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		}}}
	}
	_, err = client.Create(t, r.client(), api.Pods, pod)
	return err
}

// createVolume creates a claim and a volume that are bound to each other. Their phases need separate updates, because
// creating an object resets its status.
func (s podSet) createVolume(r *runner, t *sim.Task, claimName, volumeName string) error {
	claim := api.Shallow(s.claim)
	claim.Namespace, claim.Name = s.namespace, claimName
	claim.Spec.VolumeName, claim.Status.Phase = volumeName, corev1.ClaimBound
	volume := s.volume.DeepCopy()
	volume.Name, volume.Status.Phase = volumeName, corev1.VolumeBound
	volume.Spec.ClaimRef = &corev1.ObjectReference{Kind: "PersistentVolumeClaim", Namespace: s.namespace, Name: claimName, APIVersion: "v1"}
	switch {
	case volume.Spec.CSI != nil:
		volume.Spec.CSI.VolumeHandle = volumeName
	case volume.Spec.AWSElasticBlockStore != nil:
		volume.Spec.AWSElasticBlockStore.VolumeID = volumeName[len(s.namespace)+1:]
	}
	if _, err := client.Create(t, r.client(), api.PersistentVolumeClaims, claim); err != nil {
		return err
	}
	if _, err := client.UpdateStatus(t, r.client(), api.PersistentVolumeClaims, claim); err != nil {
		return err
	}
	if _, err := client.Create(t, r.client(), api.PersistentVolumes, volume); err != nil {
		return err
	}
	_, err := client.UpdateStatus(t, r.client(), api.PersistentVolumes, volume)
	return err
}

// churn keeps the number of pods constant for a while. It deletes each pod that has been bound, and creates a new one.
func (s podSet) churn(r *runner, t *sim.Task, duration time.Duration) error {
	var due sim.Signal
	var bound []string
	r.onScheduled = func(p *corev1.Pod) {
		if p.Namespace == s.namespace {
			bound = append(bound, p.Name)
			due.Set()
		}
	}
	defer func() { r.onScheduled = nil }()
	if err := s.create(r, t); err != nil {
		return fmt.Errorf("create initial %d pods: %w", s.count, err)
	}
	successor := podSet{s.podMaker, s.namespace, 1}
	atOnce := &metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), PropagationPolicy: new(metav1.DeletePropagationBackground)}
	for end, replaced := r.now().Add(duration), 0; r.now() < end; {
		if replaced == len(bound) {
			due.Clear()
			t.Wait(end.Sub(r.now()), &due)
			continue
		}
		if err := client.Delete(t, r.client(), api.Pods, s.namespace, bound[replaced], atOnce); err != nil {
			return fmt.Errorf("delete scheduled pod: %w", err)
		}
		if err := successor.createOne(r, t, 0); err != nil {
			return fmt.Errorf("create next pod: %w", err)
		}
		replaced++
	}
	if len(bound) == 0 {
		return errors.New("no pod at all got scheduled, either because of a problem or because the test interval was too small")
	}
	return nil
}

// createPodSets creates pods in namespaces with the names <namespacePrefix>-<number>. Each set counts as a separate
// operation.
type createPodSets struct {
	Opcode string `json:"opcode"`
	amount
	NamespacePrefix string     `json:"namespacePrefix"`
	CreatePodsOp    createPods `json:"createPodsOp"`
}

func (o *createPodSets) prepare(e *environment) (step, error) {
	count, err := o.of(e.params, 0)
	if err != nil {
		return nil, err
	}
	var steps []step
	for i := range count {
		set := o.CreatePodsOp
		set.Namespace = fmt.Sprintf("%s-%d", o.NamespacePrefix, i)
		s, err := set.prepare(e)
		if err != nil {
			return nil, err
		}
		steps = append(steps, s)
	}
	return func(r *runner, t *sim.Task) error {
		for i, s := range steps {
			if err := s(r, t); err != nil {
				return err
			}
			if i < len(steps)-1 {
				r.index++ // The last set is counted like any other operation.
			}
		}
		return nil
	}, nil
}

// deletePods deletes the pods that exist in a namespace when the operation starts.
type deletePods struct {
	Opcode               string            `json:"opcode"`
	Namespace            string            `json:"namespace"`
	LabelSelector        map[string]string `json:"labelSelector"`
	SkipWaitToCompletion bool              `json:"skipWaitToCompletion"`
	DeletePodsPerSecond  int               `json:"deletePodsPerSecond"`
}

func (o *deletePods) prepare(*environment) (step, error) {
	if o.DeletePodsPerSecond < 0 {
		return nil, fmt.Errorf("invalid deletePodsPerSecond %d: want at least 0", o.DeletePodsPerSecond)
	}
	return func(r *runner, t *sim.Task) error {
		selector := labels.SelectorFromSet(o.LabelSelector)
		pods := slices.Clone(r.cluster.Store().List(api.Pods, o.Namespace, selector))
		do := func(t *sim.Task) error {
			if o.DeletePodsPerSecond == 0 {
				_, err := r.client().Do(t, &api.Request{
					Verb: api.VerbDeleteCollection, Resource: api.Pods, Namespace: o.Namespace, LabelSelector: selector,
				})
				return err
			}
			pace := newPace(r, o.DeletePodsPerSecond)
			for _, p := range pods {
				pace.wait(t)
				if err := client.Delete(t, r.client(), api.Pods, o.Namespace, p.GetName(), nil); err != nil {
					return fmt.Errorf("unable to delete pod %v: %w", p.GetName(), err)
				}
			}
			return nil
		}
		if o.SkipWaitToCompletion {
			r.beside("deletePods", do)
			return nil
		}
		return do(t)
	}, nil
}
