package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	keys          = 3
	counterPrefix = "counter-"
)

// A worker sends one operation at a time to one member.
//
// Each put and swap also writes its own number to a counter. So etcd's version of that key must equal its value, which shows a lost or
// repeated write even after a compaction. A failed write can take effect later, so it is the last one of its counter.
type worker struct {
	name           string
	member         member
	history        *history
	counter, count int64
}

func (w *worker) step() {
	kinds := []kind{get, get, get, put, put, put, swap, remove}
	if err := w.perform(kinds[rand.N(len(kinds))], fmt.Sprint("key-", rand.N(keys))); err != nil {
		time.Sleep(retryPause)
	}
}

// perform sends an operation, and adds it to the history.
func (w *worker) perform(kind kind, key string) error {
	o := operation{kind: kind, key: key, member: w.member.number}
	if kind.isConditional() {
		o.expected = w.history.lastValue(key)
		if o.expected == "" { // In etcd, no value equals that of an absent key.
			o.kind = put
		}
	}
	if o.kind.hasValue() {
		w.count++
		o.counter = fmt.Sprint(counterPrefix, w.name, "-", w.counter)
		o.count = w.count
		o.value = fmt.Sprint(w.name, "-", w.counter, "-", w.count)
	}
	o.began = w.history.clock.Add(1)
	err := w.member.call(func(ctx context.Context) error {
		if o.kind == get {
			return w.read(ctx, &o)
		}
		return w.write(ctx, &o)
	})
	o.ended = w.history.clock.Add(1)
	o.failed = err != nil
	o.time = time.Now()
	w.history.add(o)
	if o.failed && o.kind.hasValue() {
		w.counter++
		w.count = 0
	}
	return err
}

func (w *worker) read(ctx context.Context, o *operation) error {
	var options []clientv3.OpOption
	if *serializable {
		options = append(options, clientv3.WithSerializable())
	}
	answer, err := w.member.Get(ctx, o.key, options...)
	if err != nil {
		return err
	}
	o.found = valueOf(answer.Kvs)
	if !*serializable {
		o.revision = answer.Header.Revision
	}
	return nil
}

func (w *worker) write(ctx context.Context, o *operation) error {
	var conditions []clientv3.Cmp
	if o.kind.isConditional() {
		conditions = append(conditions, clientv3.Compare(clientv3.Value(o.key), "=", o.expected))
	}
	then := []clientv3.Op{clientv3.OpDelete(o.key)}
	otherwise := []clientv3.Op{clientv3.OpGet(o.key)}
	if o.kind.hasValue() {
		count := clientv3.OpPut(o.counter, strconv.FormatInt(o.count, 10))
		then = []clientv3.Op{clientv3.OpPut(o.key, o.value), count}
		otherwise = append(otherwise, count)
	}
	answer, err := w.member.Txn(ctx).If(conditions...).Then(then...).Else(otherwise...).Commit()
	if err != nil {
		return err
	}
	o.revision = answer.Header.Revision
	o.changed = answer.Succeeded
	if !o.changed {
		o.found = valueOf(answer.Responses[0].GetResponseRange().Kvs)
	}
	return nil
}

func valueOf(found []*mvccpb.KeyValue) string {
	if len(found) == 0 {
		return ""
	}
	return string(found[0].Value)
}

// compact and defragment may fail. The checks judge only what they do to the data.
func compact(m member, revision int64) {
	if revision == 0 {
		return
	}
	_ = m.call(func(ctx context.Context) error {
		_, err := m.Compact(ctx, revision)
		return err
	})
}

func defragment(m member) {
	_ = m.call(func(ctx context.Context) error {
		_, err := m.Defragment(ctx, m.Endpoints()[0])
		return err
	})
}
