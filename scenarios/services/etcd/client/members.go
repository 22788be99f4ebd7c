package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

var (
	errNotRecovered = errors.New("etcd has not recovered")
	errDiverged     = errors.New("the members have diverged")
	errLost         = errors.New("a member has lost a write")
	errTwice        = errors.New("a member has applied a write twice")
)

// lastKey is written after the load. A member that has it must have applied all confirmed writes.
const lastKey = "last"

// A state is what a member had when lastKey was created. After that, failed writes can still arrive, and leases expire.
type state struct {
	revision int64
	entries  map[string]entry
}

type entry struct {
	value             string
	version, revision int64
}

// finalStates returns the states of the members, up to the first one that does not recover.
func finalStates(members []member, h *history) ([]state, error) {
	var states []state
	for _, m := range members {
		w := worker{name: fmt.Sprint(lastKey, m.number), member: m, history: h}
		var s state
		var err error
		if !waitUntil(patience, func() bool {
			s, err = finalState(&w)
			return err == nil
		}) {
			return states, fmt.Errorf("%w: member %d: %w", errNotRecovered, m.number, err)
		}
		states = append(states, s)
	}
	return states, nil
}

func finalState(w *worker) (state, error) {
	if err := w.perform(put, lastKey); err != nil {
		return state{}, err
	}
	for key := range keys {
		if err := w.perform(get, fmt.Sprint("key-", key)); err != nil {
			return state{}, err
		}
	}
	s := state{entries: map[string]entry{}}
	err := w.member.call(func(ctx context.Context) error {
		last, err := w.member.Get(ctx, lastKey)
		if err != nil {
			return err
		}
		if len(last.Kvs) == 0 {
			return errors.New("it lacks the last key")
		}
		s.revision = last.Kvs[0].CreateRevision
		all, err := w.member.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(s.revision))
		if err != nil {
			return err
		}
		for _, kv := range all.Kvs {
			s.entries[string(kv.Key)] = entry{string(kv.Value), kv.Version, kv.ModRevision}
		}
		return nil
	})
	return s, err
}

func checkEqual(states []state) error {
	for i, s := range states {
		if !maps.Equal(s.entries, states[0].entries) {
			return fmt.Errorf("%w: members 0 and %d differ, with %d and %d revisions", errDiverged, i, states[0].revision, s.revision)
		}
	}
	return nil
}

// checkCounters also finds a lost write that nobody tried to read. See worker.
func checkCounters(states []state, operations []operation) error {
	for i, s := range states {
		if err := cmp.Or(s.checkVersions(), s.checkConfirmed(operations)); err != nil {
			return fmt.Errorf("%w (member %d)", err, i)
		}
	}
	return nil
}

func (s state) checkVersions() error {
	for _, key := range slices.Sorted(maps.Keys(s.entries)) {
		if !strings.HasPrefix(key, counterPrefix) {
			continue
		}
		e := s.entries[key]
		count, err := strconv.ParseInt(e.value, 10, 64)
		switch {
		case err != nil:
			return fmt.Errorf("%s has a value that nobody wrote: %w", key, err)
		case e.version < count:
			return fmt.Errorf("%w: %s has version %d after %d writes", errLost, key, e.version, count)
		case e.version > count:
			return fmt.Errorf("%w: %s has version %d after %d writes", errTwice, key, e.version, count)
		}
	}
	return nil
}

func (s state) checkConfirmed(operations []operation) error {
	for _, o := range operations {
		if !o.failed && o.key != lastKey && s.entries[o.counter].version < o.count {
			return fmt.Errorf("%w: %v", errLost, o)
		}
	}
	return nil
}
