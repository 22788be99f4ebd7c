package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

var errRevoked = errors.New("a lease that was kept alive is revoked")

const (
	// timeToLive is long enough to renew a lease through an election.
	timeToLive   = 5 * time.Second
	renewalPause = 750 * time.Millisecond
)

// keepLeases keeps a lease with a key alive through one member. Whenever it may have expired, it takes a new one.
func keepLeases(ctx context.Context, m member) error {
	for sleep(ctx, retryPause) {
		l := lease{member: m}
		asked := time.Now()
		if m.call(l.grant) != nil {
			continue
		}
		if err := keepAlive(ctx, asked, l.renew); err != nil {
			return fmt.Errorf("%w (lease %x, through member %d)", err, l.id, m.number)
		}
	}
	return nil
}

// A renewal is the outcome of an attempt to renew a lease.
type renewal int

const (
	unknown renewal = iota
	renewed
	revoked
)

// keepAlive judges a lease only while each answer comes within its time to live, counted from the last request that succeeded.
// After a longer gap, its revocation may be on the way even though a new leader renews it.
func keepAlive(ctx context.Context, lastRenewal time.Time, renew func() renewal) error {
	for sleep(ctx, renewalPause) {
		asked := time.Now()
		outcome := renew()
		age := time.Since(lastRenewal)
		switch {
		case age >= timeToLive:
			return nil
		case outcome == renewed:
			lastRenewal = asked
		case outcome == revoked:
			return fmt.Errorf("%w: at %s, %v after its renewal", errRevoked, time.Now().Format(timeOfDay), age.Round(time.Millisecond))
		}
	}
	return nil
}

type lease struct {
	member member
	id     clientv3.LeaseID
}

func (l *lease) key() string { return fmt.Sprintf("lease-%x", l.id) }

func (l *lease) grant(ctx context.Context) error {
	answer, err := l.member.Grant(ctx, int64(timeToLive.Seconds()))
	if err != nil {
		return err
	}
	l.id = answer.ID
	_, err = l.member.Put(ctx, l.key(), "alive", clientv3.WithLease(l.id))
	return err
}

func (l *lease) renew() renewal {
	ctx, cancel := context.WithTimeout(context.Background(), renewalPause)
	defer cancel()
	_, err := l.member.KeepAliveOnce(ctx, l.id)
	if err == nil {
		return renewed
	}
	if errors.Is(err, rpctypes.ErrLeaseNotFound) { // A leader that has yet to apply the grant says so too.
		if answer, err := l.member.Get(ctx, l.key()); err == nil && len(answer.Kvs) == 0 {
			return revoked
		}
	}
	return unknown
}
