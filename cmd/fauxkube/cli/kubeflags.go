package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/kubejob"
)

// kubeFlags are --on and the flags that go with it.
type kubeFlags struct {
	on, image, attach, template    string
	kubeconfig, context, namespace string
	shards, parallelism            count
	cpu, memory                    amount
	startTimeout, deadline         duration
	dryRun                         bool
}

// kubeFlagNames are those of kubeFlags.
var kubeFlagNames = []string{
	"on", "shards", "image", "kubeconfig", "context", "job-namespace", "cpu", "memory", "parallelism", "pod-template", "start-timeout", "job-deadline",
	"attach", "dry-run",
}

func newKubeFlags(c *cobra.Command) *kubeFlags {
	// The default for the start leaves a node autoscaler the 15 minutes of its --max-node-provision-time.
	f := &kubeFlags{cpu: newAmount("1", "10m", "1024"), memory: newAmount("2Gi", "64Mi", "16Ti"), startTimeout: duration(15 * time.Minute)}
	f.deadline = duration(7 * 24 * time.Hour)
	flags := c.Flags()
	flags.Var(newChoice(&f.on, "kubernetes"), "on", "with the value `kubernetes`: run the shards as a Job on a real cluster, and merge them here; see help kubernetes")
	flags.Var(&f.shards, "shards", "with --on: `NUMBER` of shards, each a pod")
	flags.StringVar(&f.image, "image", "", "with --on: container `IMAGE` with this build of fauxkube")
	flags.StringVar(&f.kubeconfig, "kubeconfig", "", "with --on: kubeconfig `FILE` (default: $KUBECONFIG, or ~/.kube/config)")
	flags.StringVar(&f.context, "context", "", "with --on: `NAME` of the context in the kubeconfig (default: its current one)")
	flags.StringVar(&f.namespace, "job-namespace", "", "with --on: `NAMESPACE` of the Job (default: that of the context)")
	flags.Var(&f.cpu, "cpu", "with --on: `CORES` that each pod requests and is limited to; also the default of --jobs")
	flags.Var(&f.memory, "memory", "with --on: `MEMORY` that each pod requests and is limited to")
	flags.Var(&f.parallelism, "parallelism", "with --on: `NUMBER` of pods at a time (default: all)")
	flags.StringVar(&f.template, "pod-template", "", "with --on: `FILE` with a patch for the pods, such as tolerations or imagePullSecrets")
	flags.Var(&f.startTimeout, "start-timeout", "with --on: give up when no pod has run for this much real `TIME`")
	flags.Var(&f.deadline, "job-deadline", "with --on: the cluster stops the Job after this much real `TIME`, even if no client waits for it")
	flags.StringVar(&f.attach, "attach", "", "with --on: wait for this existing `JOB`, and use the files that were shipped with it")
	flags.BoolVar(&f.dryRun, "dry-run", false, "with --on: print the objects instead of creating them")
	completeChoices(c, "on", "kubernetes")
	return f
}

// check refuses flags that do not go together.
func (f *kubeFlags) check(c *cobra.Command) error {
	given := c.Flags().Changed
	if at := slices.IndexFunc(kubeFlagNames, given); f.on == "" {
		return fmt.Errorf("--%s goes with --on kubernetes; see `fauxkube help kubernetes`", kubeFlagNames[at])
	}
	switch {
	case given("program"):
		return errors.New("--program does not work with --on, because the pods do not have the program: use --shard and --part")
	case given(controlPlaneFlag):
		return errors.New("--control-plane does not work with --on, because the pods do not have the program: use --shard and --part")
	case given("shard") || given("part") || given("journal"):
		return errors.New("--shard, --part and --journal do not go with --on: it runs all shards, and the same command resumes it")
	case given("attach") && (f.attach == "" || f.dryRun):
		return errors.New("--attach requires the name of a Job, and does not go with --dry-run")
	case f.attach == "" && (f.shards == 0 || f.image == ""):
		return errors.New("--on kubernetes requires --shards NUMBER and --image IMAGE; see `fauxkube help kubernetes`")
	case f.shards > kubejob.MaxShards:
		return fmt.Errorf("--shards: want at most %d", kubejob.MaxShards)
	}
	return nil
}

// amount is a flag that takes a quantity of Kubernetes within limits.
type amount struct{ value, least, most resource.Quantity }

func newAmount(value, least, most string) amount {
	return amount{resource.MustParse(value), resource.MustParse(least), resource.MustParse(most)}
}

// plainAmount excludes exponents, with which a few characters make a number of any size.
var plainAmount = regexp.MustCompile(`^[0-9.]{1,16}[a-zA-Z]{0,2}$`)

func (q *amount) String() string { return q.value.String() }
func (q *amount) Type() string   { return "quantity" }
func (q *amount) Set(text string) (err error) {
	if plainAmount.MatchString(text) {
		if q.value, err = resource.ParseQuantity(text); err == nil && q.value.Cmp(q.least) >= 0 && q.value.Cmp(q.most) <= 0 {
			return nil
		}
	}
	return fmt.Errorf("want a quantity from %s to %s", &q.least, &q.most)
}
