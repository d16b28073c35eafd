//go:build cluster

package kvorum_test

import (
	"errors"
	"iter"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

// .ci/switch --help says what this checks.
func TestAnApplicationGoesOnAcrossASwitch(t *testing.T) {
	if os.Getenv("SWITCH") == "" {
		t.Skip(".ci/switch runs this")
	}
	const counter, lockKey, ttl = "go/counter", "go/lock", 15 * time.Second
	isRunning, ctx, config := runThroughFaults(t), t.Context(), kvorum.ConfigFromEnv()
	orders, idle := must(kvorum.New(config)).Keyspace("orders"), must(kvorum.New(config)).Keyspace("orders")
	var callers, others sync.WaitGroup
	for range 32 {
		callers.Go(func() { keysOf(t, idle, kvorum.Range{Prefix: "go/"}) })
	}
	callers.Wait()

	fromStart := must(orders.Watch(ctx, kvorum.WatchOptions{Prefix: counter, From: kvorum.FromStart}))
	fromNow := must(orders.Watch(ctx, kvorum.WatchOptions{Prefix: counter}))
	others.Go(func() { equal(t, must(countLists(fromStart)), 2) })
	others.Go(func() { equal(t, errors.Is(errOf(countLists(fromNow)), kvorum.ErrHistoryGone), true) })
	lock := must(orders.Lock(ctx, lockKey, ttl))
	others.Go(func() {
		next := must(orders.Lock(ctx, lockKey, ttl))
		equal(t, next.ETag() > lock.ETag(), true)
		equal(t, next.Unlock(), nil)
	})

	var adds atomic.Int64
	for range 4 {
		callers.Go(func() {
			for isRunning() {
				must(orders.Add(ctx, counter, 1))
				must(orders.Atomic(ctx, kvorum.OpAdd(counter, 1), kvorum.OpAdd("go/twin", 1)))
				adds.Add(2)
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	callers.Wait()
	must(orders.Atomic(ctx, lock.Check(), kvorum.OpAdd("go/twin", 1)))
	equal(t, lock.Unlock(), nil)
	equal(t, must(idle.Add(ctx, counter, 1)), adds.Load()+1)
	equal(t, orders.Delete(ctx, counter), nil)
	others.Wait()
}

// countLists ends at the first deletion.
func countLists(events iter.Seq2[kvorum.Event, error]) (lists int, _ error) {
	for event, err := range events {
		if err != nil || event.Type == kvorum.EventDelete {
			return lists, err
		}
		if event.Type == kvorum.EventListed {
			lists++
		}
	}
	return lists, nil
}
