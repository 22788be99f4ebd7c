package rollouts

import (
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// blueGreen follows rollout/bluegreen.go.
func (p *pass) blueGreen(b *blueGreen) {
	want, approved := p.Spec.replicas(), &p.Status.BlueGreen.ScaleUpPreviewCheckPoint
	p.point(b.PreviewService, p.next)
	p.resize(p.stable, want)
	p.retire(true)
	if p.next != p.stable && !*approved {
		p.resize(p.next, api.Deref(b.PreviewReplicaCount, want))
		length := time.Duration(b.AutoPromotionSeconds) * time.Second
		if !api.Deref(b.AutoPromotionEnabled, true) {
			length = promotionDelay
		}
		*approved = available(p.next) == size(p.next) && p.hasPaused("BlueGreenPause", length)
		return
	}
	if p.resize(p.next, want); available(p.next) == want {
		p.point(b.ActiveService, p.next)
		p.promote()
	}
}

// canary follows rollout/canary.go.
func (p *pass) canary(c *canary) {
	if available(p.stable) > 0 {
		p.point(c.StableService, p.stable)
	}
	if available(p.next) > 0 {
		p.point(c.CanaryService, p.next)
	}
	at := max(p.Status.CurrentStepIndex, 0)
	next, stable := c.targets(p.Spec.replicas(), at)
	if c.TrafficRouting == nil {
		p.approach(c, next, stable)
	} else {
		if p.resize(p.next, next); p.next != p.stable && (stable > size(p.stable) || available(p.next) == next) {
			p.resize(p.stable, stable)
		}
		p.retire(p.next == p.stable && !c.DynamicStableScale)
	}
	done := true
	switch {
	case at >= len(c.Steps):
		if available(p.next) == next {
			p.promote()
		}
		return
	case c.Steps[at].Pause != nil:
		done = p.hasPaused("CanaryPauseStep", c.Steps[at].Pause.length())
	case c.Steps[at].SetWeight != nil || c.Steps[at].SetCanaryScale != nil:
		done = available(p.next) == next && p.stable.Status.Replicas == stable
	}
	if done {
		p.Status.CurrentStepIndex, p.Status.PauseConditions = at+1, nil
	}
}

// approach moves the sizes towards their targets, as far as maxSurge and maxUnavailable allow.
func (p *pass) approach(c *canary, next, stable int32) {
	want := p.Spec.replicas()
	surge, unavailable := c.limits(want)
	targets := map[*appsv1.ReplicaSet]int32{p.stable: stable}
	targets[p.next] = next
	for _, rs := range []*appsv1.ReplicaSet{p.stable, p.next} {
		p.resize(rs, size(rs)+max(min(targets[rs]-size(rs), want+surge-total(p.sets, size)), 0))
	}
	for _, rs := range append(p.others(), p.stable, p.next) {
		// A ReplicaSet deletes its unavailable pods first.
		spare := total(p.sets, available) - (want - unavailable)
		if rs != p.stable {
			spare = max(spare, 0)
		}
		p.resize(rs, min(size(rs), max(targets[rs], available(rs)-spare)))
	}
}

func (c *canary) limits(replicas int32) (surge, unavailable int32) {
	surge, unavailable = scaled(c.MaxSurge, replicas, true), scaled(c.MaxUnavailable, replicas, false)
	if surge == 0 {
		unavailable = max(unavailable, 1)
	}
	return surge, min(unavailable, replicas)
}

func (c *canary) fullWeight() int64 {
	if n, err := strconv.ParseInt(string(c.TrafficRouting["maxTrafficWeight"]), 10, 32); err == nil && n > 0 {
		return n
	}
	return 100
}

// targets returns the sizes of the new and the stable ReplicaSet at a step (utils/replicaset/canary.go).
func (c *canary) targets(replicas int32, at int) (next, stable int32) {
	full := c.fullWeight()
	weight, scale := int32(full), canaryScale{}
	if at < len(c.Steps) {
		weight = 0
		for _, s := range c.Steps[:at+1] {
			weight, scale = api.Deref(s.SetWeight, weight), api.Deref(s.SetCanaryScale, scale)
		}
	}
	if c.TrafficRouting == nil {
		surge, _ := c.limits(replicas)
		return split(replicas, weight, surge > 0)
	}
	if scale.MatchTrafficWeight {
		scale = canaryScale{}
	}
	share := func(weight int32) int32 {
		if weight <= 0 {
			return 0
		}
		return max(int32((int64(replicas)*int64(weight)+full-1)/full), min(c.MinPodsPerReplicaSet, replicas))
	}
	if stable = replicas; c.DynamicStableScale { // One pod stays until the promotion, because no simulated router takes its requests away.
		stable = share(max(int32(full)-weight, 1))
	}
	return api.Deref(scale.Replicas, share(api.Deref(scale.Weight, weight))), stable
}

// split returns the numbers of pods whose ratio is nearest to a percentage. It may use one more pod, and leaves no side empty that has a share.
func split(replicas, percent int32, maySurge bool) (next, stable int32) {
	if replicas == 0 {
		return 0, 0
	}
	n, w := int64(replicas), int64(percent)
	up, down, mayBeEmpty := (n*w+99)/100, n*w/100, w%100 == 0 || n == 1 && !maySurge
	bestMiss, bestSum := int64(101), int64(1) // Their quotient is the error in percent.
	try := func(pods, sum int64) {
		if miss := max(100*pods-w*sum, w*sum-100*pods); miss*bestSum < bestMiss*sum {
			bestMiss, bestSum, next, stable = miss, sum, int32(pods), int32(sum-pods)
		}
	}
	stable = replicas
	for sum := n; sum == n || sum == n+1 && maySurge; sum++ {
		if up < sum || mayBeEmpty {
			try(up, sum)
		}
		if sum*w%100 != 50 && (down > 0 || mayBeEmpty) {
			try(down, sum)
		}
	}
	return next, stable
}
