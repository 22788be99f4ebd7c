package steps

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/network"
)

const (
	// electionPatience is for how long a command is tried again that the control plane does not answer: an election of
	// the store takes seconds, a load balancer notices a dead API server at once.
	electionPatience = 30 * time.Second
	// electionPause is the time between tries.
	electionPause = time.Second
)

// retryPause is the time between the attempts of a step with retry.
const retryPause = 10 * time.Second

// mayPass reports whether an error can go away when faults end.
func mayPass(err error, c *kubectl.Command) bool {
	repeatable := c.Repeatable() || c.Restarts()
	// A command goes on after an error, and the later ones may follow from it: the objects of a namespace that was not created are refused.
	partly := func(leaf error) bool { return repeatable && unanswered(leaf, true) }
	return err != nil && (errors.Is(err, kubectl.ErrProgressDeadline) || errors.Is(err, kubectl.ErrDeleted) || storeIsDown(err, repeatable) ||
		unanswered(err, repeatable) || slices.ContainsFunc(Leaves(err), partly) || slices.ContainsFunc(Leaves(err), awaitsManager))
}

// awaitsManager reports whether admission has refused an object for lack of what the controller manager adds to a namespace.
func awaitsManager(err error) bool {
	says := func(text string) bool { return strings.Contains(err.Error(), text) }
	return apierrors.IsForbidden(err) && (says(`serviceaccount "default" not found`) || says("status unknown for quota"))
}

// lostRace reports whether another step has created an object after apply had looked for it.
func lostRace(err error, c *kubectl.Command) bool {
	return slices.ContainsFunc(Leaves(err), apierrors.IsAlreadyExists) && kubectl.Scan(c.Line).Verb == "apply"
}

// lacksNode reports whether a command that may be repeated has not found the Node of a machine. Its kubelet creates it when it starts.
func lacksNode(in *cluster.Cluster, err error, c *kubectl.Command) bool {
	return c.Repeatable() && slices.ContainsFunc(Leaves(err), func(leaf error) bool {
		var answer apierrors.APIStatus
		if !apierrors.IsNotFound(leaf) || !errors.As(leaf, &answer) {
			return false
		}
		missing := answer.Status().Details
		return missing != nil && missing.Group == "" && missing.Kind == "nodes" && in.Node(missing.Name) != nil
	})
}

// storeIsDown reports whether an API server has answered that no member of etcd accepts connections. A connection to etcd that broke
// counts only for a request that may be repeated, because it may have taken effect. The status of the answer has no field for the cause.
func storeIsDown(err error, repeatable bool) bool {
	says := func(cause error) bool { return strings.Contains(err.Error(), cause.Error()) }
	return apierrors.IsInternalError(err) && (says(network.ErrRefused) || says(network.ErrUnreachable) || repeatable && says(network.ErrReset))
}

// RunCommand runs one kubectl line; again where the control plane did not answer, and then says so.
func RunCommand(r Run, t *sim.Task, c *kubectl.Command, p *kubectl.Progress) (string, error) {
	if c.ChangesObjects() {
		r.BeforeChange()
	}
	if !c.OnlyLooks() {
		r.Changes().Begin(convergence.Write)
	}
	var failing sim.Time
	unclear := false // An earlier try may have taken effect.
	for tries := 1; ; tries++ {
		k := r.Kubectl()
		if r.Work().plan.managedFields {
			k = k.WithFieldManager(c.FieldManager())
		}
		output, err := c.Run(t, k, p)
		if unclear {
			err = errors.Join(slices.DeleteFunc(Leaves(err), c.AlreadyDone)...)
		}
		now := r.Simulation().Now()
		if err == nil || !unanswered(err, c.Repeatable()) || t.Err() != nil {
			if tries > 1 {
				output = strings.TrimLeft(output+fmt.Sprintf("\n(tried %d times in %v: the control plane did not answer)", tries,
					(now.Duration()-failing.Duration()).Round(time.Millisecond)), "\n")
			}
			return output, err
		}
		if tries == 1 {
			failing = now
		} else if now.Duration()-failing.Duration() > electionPatience {
			return output, err
		}
		unclear = true
		t.Sleep(electionPause)
	}
}

// Leaves are the errors that were joined into one.
func Leaves(err error) []error {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		var all []error
		for _, e := range joined.Unwrap() {
			all = append(all, Leaves(e)...)
		}
		return all
	}
	return []error{err}
}

// unanswered reports whether the control plane, rather than the request, was at fault. A request that may have taken
// effect counts where it may be repeated.
func unanswered(err error, repeatable bool) bool {
	for _, leaf := range Leaves(err) {
		if client.IsConnectionRefused(leaf) {
			continue
		}
		lost := client.IsConnectionReset(leaf) || errors.Is(leaf, network.ErrTimeout) || apierrors.IsServerTimeout(leaf) ||
			apierrors.IsTimeout(leaf) || apierrors.IsServiceUnavailable(leaf) ||
			apierrors.IsInternalError(leaf) && strings.Contains(leaf.Error(), "etcdserver")
		if !lost || !repeatable {
			return false
		}
	}
	return true
}
