package kubeburner

import "time"

// The types of this file have the fields of kube-burner's pkg/config. The tag json is a field's name in jobSummary, and also in the
// configuration unless the tag yaml gives another one.

type config struct {
	Endpoints []endpoint   `json:"metricsEndpoints"`
	Global    globalConfig `json:"global"`
	Jobs      []jobConfig  `json:"jobs"`
}

// endpoint is a Prometheus server with an indexer. It is only read to say what is left out.
type endpoint struct {
	Indexer struct {
		Type               string   `json:"type"`
		Servers            []string `json:"esServers"`
		Index              string   `json:"defaultIndex"`
		InsecureSkipVerify bool     `json:"insecureSkipVerify"`
		Directory          string   `json:"metricsDirectory"`
		CreateTarball      bool     `json:"createTarball"`
		TarballName        string   `json:"tarballName"`
	} `json:"indexer"`
	Metrics       []string      `json:"metrics"`
	Alerts        []string      `json:"alerts"`
	Endpoint      string        `json:"endpoint"`
	Step          time.Duration `json:"step"`
	SkipTLSVerify bool          `json:"skipTLSVerify"`
	Token         string        `json:"token"`
	Username      string        `json:"username"`
	Password      string        `json:"password"`
	Alias         string        `json:"alias"`
}

type globalConfig struct {
	Measurements      []measurementConfig `json:"measurements"`
	RequestTimeout    time.Duration       `json:"requestTimeout"`
	GC                bool                `json:"gc"`
	GCMetrics         bool                `json:"gcMetrics"`
	WaitWhenFinished  bool                `json:"waitWhenFinished"`
	ClusterHealth     bool                `json:"clusterHealth"`
	Timeout           time.Duration       `json:"timeout"` // kube-burner replaces it by its flag
	FunctionTemplates []string            `json:"functionTemplates"`
	DeletionStrategy  string              `json:"deletionStrategy"`
}

type jobType string

const (
	createJob   jobType = "create"
	deleteJob   jobType = "delete"
	patchJob    jobType = "patch"
	readJob     jobType = "read"
	kubevirtJob jobType = "kubevirt"
)

// closing says when a job's summary ends.
type closing string

const (
	afterJob          closing = "afterJob"
	afterJobPause     closing = "afterJobPause"
	afterMeasurements closing = "afterMeasurements"
)

// Values of executionMode, churnConfig.mode, deletionStrategy and incrementalLoad.pattern.type.
const (
	sequential, parallel          = "sequential", "parallel"
	churnNamespaces, churnObjects = "namespaces", "objects"
	byNamespace, byResource       = "default", "gvr"
	linear, exponential           = "linear", "exponential"
)

type jobConfig struct {
	Name         string              `json:"name,omitempty"`
	Type         jobType             `json:"jobType,omitempty"`
	Objects      []objectConfig      `json:"-" yaml:"objects"`
	Watchers     []watcherConfig     `json:"-" yaml:"watchers"`
	Measurements []measurementConfig `json:"measurements,omitempty"`
	Hooks        []hook              `json:"hooks,omitempty"`

	Iterations     int              `json:"jobIterations,omitempty"`
	QPS            float64          `json:"qps,omitempty"`
	Burst          int              `json:"burst,omitempty"`
	ExecutionMode  string           `json:"executionMode,omitempty"`
	Churn          churnConfig      `json:"churnConfig"`
	Incremental    *incrementalLoad `json:"incrementalLoad,omitempty"`
	AllowMissing   bool             `json:"defaultMissingKeysWithZero,omitempty"`
	IterationDelay time.Duration    `json:"jobIterationDelay,omitempty"`
	ObjectDelay    time.Duration    `json:"objectDelay,omitempty"`
	Pause          time.Duration    `json:"jobPause,omitempty"`

	Namespace              string            `json:"namespace,omitempty"`
	NamespacedIterations   bool              `json:"namespacedIterations,omitempty"`
	IterationsPerNamespace int               `json:"iterationsPerNamespace,omitempty"`
	PreCreateNamespaces    bool              `json:"preCreateNamespaces,omitempty"`
	NamespaceLabels        map[string]string `json:"-" yaml:"namespaceLabels"`
	NamespaceAnnotations   map[string]string `json:"-" yaml:"namespaceAnnotations"`

	MaxWait          time.Duration `json:"maxWaitTimeout,omitempty"`
	PodWait          bool          `json:"podWait,omitempty"`
	ObjectWait       bool          `json:"objectWait,omitempty"`
	WaitWhenFinished bool          `json:"waitWhenFinished,omitempty"`
	WaitForDeletion  bool          `json:"waitForDeletion,omitempty"`
	Verify           bool          `json:"verifyObjects,omitempty"`
	ErrorOnVerify    bool          `json:"errorOnVerify,omitempty"`
	Cleanup          bool          `json:"cleanup,omitempty"`
	GC               bool          `json:"gc"`

	Preload           bool              `json:"preLoadImages,omitempty"`
	PreloadPeriod     time.Duration     `json:"preLoadPeriod,omitempty"`
	PreloadNodeLabels map[string]string `json:"-" yaml:"preLoadNodeLabels"`

	SkipIndexing bool    `json:"skipIndexing,omitempty"`
	Aggregate    bool    `json:"metricsAggregate,omitempty"`
	Closing      closing `json:"metricsClosing,omitempty"`
}

func (j *jobConfig) setDefaults() {
	*j = jobConfig{
		Type: createJob, Iterations: 1, NamespacedIterations: true, IterationsPerNamespace: 1, WaitWhenFinished: true, WaitForDeletion: true,
		Verify: true, ErrorOnVerify: true, Cleanup: true, Preload: true, PreloadPeriod: 10 * time.Minute, Closing: afterJobPause,
	}
}

func (j *jobConfig) churns() bool {
	return j.Type == createJob && (j.Churn.Duration > 0 || j.Churn.Cycles > 0)
}

type objectConfig struct {
	Template      string            `json:"objectTemplate"`
	InputVars     map[string]any    `json:"inputVars"`
	Replicas      int               `json:"replicas"`
	RunOnce       bool              `json:"runOnce"`
	RepeatEvery   int               `json:"repeatEveryNIterations"`
	Churn         bool              `json:"churn"`
	APIVersion    string            `json:"apiVersion"`
	Kind          string            `json:"kind"`
	LabelSelector map[string]string `json:"labelSelector"`
	PatchType     string            `json:"patchType"`
	KubeVirtOp    string            `json:"kubeVirtOp"`
	Wait          bool              `json:"wait"`
	WaitOptions   struct {
		APIVersion    string            `json:"apiVersion"`
		Kind          string            `json:"kind"`
		LabelSelector map[string]string `json:"labelSelector"`
		StatusPaths   []struct {
			Key   string `json:"key"`
			Value string `json:"value"`
		} `json:"customStatusPaths"`
	} `json:"waitOptions"`
	Group struct {
		ID            int           `json:"id"`
		GC            bool          `json:"gc"`
		PauseBeforeGC time.Duration `json:"pauseBeforeGC"`
		PauseAfterGC  time.Duration `json:"pauseAfterGC"`
	} `json:"group"`
}

func (o *objectConfig) setDefaults() {
	*o = objectConfig{Replicas: 1, RepeatEvery: 1, Churn: true, Wait: true}
}

// count returns how many objects a number of iterations create.
func (o *objectConfig) count(iterations int) int {
	if o.RunOnce {
		return o.Replicas
	}
	return o.Replicas * ((iterations + o.RepeatEvery - 1) / o.RepeatEvery)
}

type watcherConfig struct {
	APIVersion    string            `json:"apiVersion"`
	Kind          string            `json:"kind"`
	LabelSelector map[string]string `json:"labelSelector"`
	Replicas      int               `json:"replicas"`
}

func (w *watcherConfig) setDefaults() { w.Replicas = 1 }

type churnConfig struct {
	Mode        string        `json:"mode,omitempty"`
	Percent     int           `json:"percent,omitempty"`
	Cycles      int           `json:"cycles,omitempty"`
	Duration    time.Duration `json:"duration,omitempty"`
	Delay       time.Duration `json:"delay,omitempty"`
	DeleteDelay time.Duration `json:"deleteDelay,omitempty"`
}

func (c *churnConfig) setDefaults() { c.Mode = churnNamespaces }

type incrementalLoad struct {
	Start             int           `json:"startIterations,omitempty"`
	Total             int           `json:"totalIterations,omitempty"`
	StepDelay         time.Duration `json:"stepDelay,omitempty"`
	HealthCheckScript string        `json:"healthCheckScript,omitempty"`
	Pattern           struct {
		Type   string `json:"type,omitempty"`
		Linear struct {
			MinSteps int `json:"minSteps,omitempty"`
			StepSize int `json:"stepSize,omitempty"`
		} `json:"linear,omitzero"`
		Exponential struct {
			Base        float64 `json:"base,omitempty"`
			MaxIncrease int     `json:"maxIncrease,omitempty"`
			WarmupSteps int     `json:"warmupSteps,omitempty"`
		} `json:"exponential,omitzero"`
	} `json:"pattern"`
}

type hook struct {
	Command    []string `json:"cmd,omitempty"`
	When       string   `json:"when,omitempty"`
	Background bool     `json:"background,omitempty"`
}

// measurementConfig has Go's names in jobSummary, as upstream's type does. What concerns pprof may hold keys, and is not written.
type measurementConfig struct {
	Name              string            `yaml:"name"`
	LatencyThresholds []threshold       `yaml:"thresholds"`
	ServiceTimeout    time.Duration     `yaml:"svcTimeout"`
	QuantilesIndexer  string            `yaml:"quantilesIndexer"`
	TimeseriesIndexer string            `yaml:"timeseriesIndexer"`
	PProfTargets      []map[string]any  `yaml:"pprofTargets" json:"-"`
	PProfInterval     time.Duration     `yaml:"pprofInterval" json:"-"`
	PProfDirectory    string            `yaml:"pprofDirectory" json:"-"`
	NodeAffinity      map[string]string `yaml:"nodeAffinity" json:"-"`
}

type threshold struct {
	ConditionType string        `yaml:"conditionType"`
	Metric        string        `yaml:"metric"`
	Threshold     time.Duration `yaml:"threshold"`
}
