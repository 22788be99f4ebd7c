package clusterloader

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The types in this file have the fields of ClusterLoader2's api/types.go. Names in files match them in any case.

// variables are the values that templates can refer to.
type variables = map[string]any

type config struct {
	Name                  string
	Dependencies          []struct{ Method string }
	AutomanagedNamespaces int
	Namespace             struct {
		Number                      int
		Prefix                      string
		DeleteStaleNamespaces       bool
		DeleteAutomanagedNamespaces *bool
		EnableExistingNamespaces    bool
		DeleteNamespaceTimeout      *time.Duration
	}
	Steps       []*step
	TuningSets  []*tuningSet
	ChaosMonkey struct {
		NodeFailure   *nodeFailure
		ExcludedNodes map[string]any
	}
}

type nodeFailure struct {
	FailureRate, JitterFactor   float64
	Interval, SimulatedDowntime time.Duration
}

type suiteEntry struct {
	Identifier, ConfigPath string
	OverridePaths          []string
}

type step struct {
	Name         string
	Phases       []*phase
	Measurements []*measurementCall
	Module       struct {
		Path   string
		Params variables
	}
}

type phase struct {
	NamespaceRange *struct {
		Min, Max int
		Basename *string
	}
	NamespaceList        []string
	ReplicasPerNamespace int
	TuningSet            string
	ObjectBundle         []*object

	tuning *tuningSet
}

type object struct {
	Basename, ObjectTemplatePath string
	TemplateFillMap              variables
	ListUnknownObjectOptions     *struct{ LabelSelector *metav1.LabelSelector }

	// kinds are those of the template's documents.
	kinds []metav1.TypeMeta
}

type measurementCall struct {
	Method, Identifier string
	Params             variables
	Instances          []struct {
		Identifier string
		Params     variables
	}

	// calls has one entry, or one for each instance.
	calls []*call
}

type tuningSet struct {
	Name         string
	InitialDelay time.Duration

	QPSLoad        *struct{ QPS float64 }
	RandomizedLoad *struct{ AverageQPS float64 }
	PoissonLoad    *struct{ ExpectedActionsPerSecond float64 }
	SteppedLoad    *struct {
		BurstSize int
		StepDelay time.Duration
	}
	TimeLimitedLoad, RandomizedTimeLimitedLoad *struct{ TimeLimit time.Duration }
	ParallelismLimitedLoad                     *struct{ ParallelismLimit int }
	GlobalQPSLoad                              *struct {
		QPS   float64
		Burst int
	}
}
