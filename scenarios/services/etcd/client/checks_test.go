package main

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func write(value string) operation { return operation{kind: put, value: value, changed: true} }
func read(value string) operation  { return operation{found: value} }

func (o operation) at(revision int64) operation {
	o.revision = revision
	return o
}

func inTurn(operations ...operation) *history {
	var h history
	for _, o := range operations {
		o.began = h.clock.Add(1)
		o.ended = h.clock.Add(1)
		h.add(o)
	}
	return &h
}

type verdicts map[string]struct{ got, want error }

func (v verdicts) check(t *testing.T) {
	t.Helper()
	for name, c := range v {
		if !errors.Is(c.got, c.want) {
			t.Errorf("%s: the error is %v, want %v", name, c.got, c.want)
		}
	}
}

func TestOnlyPossibleHistoriesAreLinearizable(t *testing.T) {
	afterA := func(operations ...operation) error {
		return inTurn(append([]operation{read(""), write("a")}, operations...)...).checkLinearizable()
	}
	failedPut := operation{kind: put, value: "b", failed: true}
	failedDeletion := operation{kind: remove, expected: "a", failed: true}
	swapped := operation{kind: swap, expected: "a", value: "c", changed: true}
	verdicts{
		"the last write is read":           {afterA(read("a")), nil},
		"a read fails":                     {afterA(operation{failed: true}), nil},
		"a failed write has no effect":     {afterA(failedPut, read("a")), nil},
		"a failed write takes effect late": {afterA(failedPut, read("a"), read("b")), nil},
		"a failed write is undone":         {afterA(failedPut, read("b"), read("a")), errNotLinearizable},
		"a failed write is read early":     {afterA(read("b"), failedPut), errNotLinearizable},
		"a read is stale":                  {afterA(write("b"), read("a")), errNotLinearizable},
		"a key vanishes":                   {afterA(read("")), errNotLinearizable},
		"a key is deleted":                 {afterA(operation{kind: remove, expected: "a", changed: true}, read("")), nil},
		"a failed deletion is late":        {afterA(failedDeletion, read("a"), read("")), nil},
		"a failed deletion is early":       {afterA(read(""), failedDeletion), errNotLinearizable},
		"a failed deletion is undone":      {afterA(failedDeletion, read(""), read("a")), errNotLinearizable},
		"another value is deleted":         {afterA(failedDeletion, write("b"), read("")), errNotLinearizable},
		"a swap succeeds":                  {afterA(swapped, read("c")), nil},
		"a swap ignores its condition":     {afterA(write("b"), swapped), errNotLinearizable},
		"a swap finds a failed write":      {afterA(failedPut, operation{kind: swap, expected: "a", found: "b"}), nil},
		"a swap is wrongly refused":        {afterA(operation{kind: swap, expected: "a", found: "a"}), errNotLinearizable},
	}.check(t)
}

func TestManyUnknownOutcomesAreDecided(t *testing.T) {
	var operations []operation
	for i := range 1000 {
		value := fmt.Sprint(i)
		operations = append(operations,
			operation{kind: put, value: "unread" + value, failed: true},
			operation{kind: put, value: value, failed: true},
			read(value),
			operation{kind: remove, expected: value, failed: true})
	}
	verdicts{
		"possible":   {inTurn(operations...).checkLinearizable(), nil},
		"impossible": {inTurn(append(operations, read("0"))...).checkLinearizable(), errNotLinearizable},
	}.check(t)
}

func TestProgressNeedsReadsAndWrites(t *testing.T) {
	h := inTurn(read(""), read(""), write("a"), operation{kind: put, failed: true})
	verdicts{"one": {h.checkProgress(1), nil}, "two": {h.checkProgress(2), errTooFew}}.check(t)
}

func TestRevisionsNeverDecrease(t *testing.T) {
	after5 := func(o operation) error { return inTurn(write("a").at(5), o).checkRevisions() }
	overlapping := history{operations: []operation{{revision: 5, began: 1, ended: 3}, {revision: 4, began: 2, ended: 4}}}
	verdicts{
		"a current read":       {after5(read("a").at(5)), nil},
		"an old read":          {after5(read("a").at(4)), errStale},
		"the next write":       {after5(write("b").at(6)), nil},
		"a revision is reused": {after5(write("b").at(5)), errDecreased},
		"a refused deletion":   {after5(operation{kind: remove, revision: 5}), nil},
		"a failure":            {after5(operation{kind: put, failed: true}), nil},
		"overlapping reads":    {overlapping.checkRevisions(), nil},
	}.check(t)
}

func TestMembersApplyEachWriteOnce(t *testing.T) {
	const key = counterPrefix + "0"
	counter := func(value string, version int64) state {
		return state{entries: map[string]entry{key: {value: value, version: version}}}
	}
	check := func(s state) error {
		return checkCounters([]state{counter("2", 2), s}, []operation{{counter: key, count: 2}, {counter: key, count: 3, failed: true}})
	}
	verdicts{
		"the failed write is applied": {check(counter("3", 3)), nil},
		"the last write is lost":      {check(counter("1", 1)), errLost},
		"an earlier write is lost":    {check(counter("3", 2)), errLost},
		"all writes are lost":         {check(state{}), errLost},
		"a write is repeated":         {check(counter("2", 3)), errTwice},
		"equal members":               {checkEqual([]state{counter("2", 2), counter("2", 2)}), nil},
		"different members":           {checkEqual([]state{counter("2", 2), counter("3", 3)}), errDiverged},
	}.check(t)
}

func TestWatchesAreOrderedAndComplete(t *testing.T) {
	from5 := func(value string, revisions ...int64) []stream {
		s := stream{start: 5}
		for _, revision := range revisions {
			s.changes = append(s.changes, change{revision, map[string]string{"": value}})
		}
		return []stream{s}
	}
	synctest.Test(t, func(t *testing.T) {
		verdicts{
			"from the start":    {checkWatchOrder(from5("a", 5, 6, 7)), nil},
			"after the start":   {checkWatchOrder(from5("a", 6, 7)), nil},
			"before the start":  {checkWatchOrder(from5("a", 4, 5)), errWatchBack},
			"twice":             {checkWatchOrder(from5("a", 5, 5)), errWatchBack},
			"a gap":             {checkWatchOrder(from5("a", 6, 8)), errWatchGap},
			"the written value": {checkWatchContents(from5("a", 6), []operation{write("b").at(4), write("a").at(6)}), nil},
			"another value":     {checkWatchContents(from5("a", 6), []operation{write("b").at(6)}), errWatchWrong},
			"streams differ":    {checkWatchContents(append(from5("a", 6), from5("b", 6)...), nil), errWatchWrong},
			"nothing arrives":   {new(watch).await(2), errWatchStalled},
		}.check(t)
	})
}

func TestALeaseMayExpireOnlyAfterAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		revokedAfter := func(outcome renewal, delays ...time.Duration) error {
			return keepAlive(t.Context(), time.Now(), func() renewal {
				if len(delays) == 0 {
					return revoked
				}
				time.Sleep(delays[0])
				delays = delays[1:]
				return outcome
			})
		}
		verdicts{
			"timely renewals":      {revokedAfter(renewed, time.Second, time.Second, time.Second, time.Second), errRevoked},
			"a short outage":       {revokedAfter(unknown, time.Second), errRevoked},
			"a long outage":        {revokedAfter(unknown, 2*time.Second, time.Second), nil},
			"renewals after a gap": {revokedAfter(renewed, timeToLive, 0, 0), nil},
		}.check(t)
	})
}
