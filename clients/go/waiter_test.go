package kvorum_test

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kvorum.dev/kvorum"
)

func TestAWaiterHonoursRetryAfterAndSlowsDown(t *testing.T) {
	for refusal, mostPolls := range map[string]int{"wait a second": 250, "wait an hour": 1} {
		synctest.Test(t, func(t *testing.T) {
			var polls atomic.Int32
			shop := inMemory(t, kvorum.Config{}, func(r *http.Request) string {
				if r.URL.Query().Has("wait") {
					return answer("400 bad-parameter")
				} else if r.Method == http.MethodPut {
					return answer("412 precondition-failed")
				}
				polls.Add(1)
				return answer(refusal)
			})
			ctx, cancel := context.WithTimeout(t.Context(), 59*time.Minute)
			defer cancel()
			is(t, errOf(shop.Lock(ctx, "a", time.Minute)), kvorum.ErrLocked)
			if count := int(polls.Load()); count == 0 || count > mostPolls {
				t.Errorf("%d polls have got %q", count, refusal)
			}
		})
	}
}

func TestAWaiterKeepsItsPlaceAndRenewsAfterALongWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sent []string
		shop := inMemory(t, kvorum.Config{}, func(r *http.Request) string {
			query := r.URL.Query()
			sent = append(sent, r.Method+" "+query.Get("wait")+" "+query.Get("waited"))
			if r.Method != http.MethodPut {
				return answer("ok put")
			}
			time.Sleep(must(time.ParseDuration(query.Get("wait"))))
			if len(sent) < 3 {
				return answer("412 precondition-failed")
			}
			return answer("ok put")
		})
		lock := must(shop.Lock(t.Context(), "a", 15*time.Second))
		equal(t, strings.Join(sent, ","), "PUT 10000ms 1ms,PUT 10000ms 10000ms,PUT 20000ms 20000ms,PATCH  ")
		is(t, lock.Context().Err(), nil)
		lock.Unlock()
	})
}

func TestACancelledWaiterLearnsWhetherItHasTakenTheLock(t *testing.T) {
	t.Parallel()
	node := startNode(t, "silence", answer("ok put"), answer("ok delete"))
	shop := node.keyspace(t)
	ctx, cancel := context.WithCancel(t.Context())
	wait := start(func() error { return errOf(shop.Lock(ctx, "a", time.Hour)) })
	await(t, func() bool { return len(node.requests()) == 1 })
	cancel()
	is(t, wait(), context.Canceled)
	await(t, func() bool { return len(node.requests()) == 3 })
	first, repeat := node.requests()[0].URL.Query(), node.requests()[1].URL.Query()
	equal(t, repeat.Get("writer")+" "+repeat.Get("wait"), first.Get("writer")+" 1ms")
	equal(t, node.requests()[2].Method, "DELETE")
}

func TestAWaiterPollsAfterALostRequestToAClusterWithoutLines(t *testing.T) {
	t.Parallel()
	node := startNode(t, answer("break"), answer("400 bad-parameter"), answer("ok put"))
	must(node.keyspace(t).Lock(t.Context(), "a", time.Hour))
	equal(t, node.requests()[2].URL.Query().Has("wait"), false)
}

func TestCloseLetsACancelledWaiterFreeTheLockThatItHasTaken(t *testing.T) {
	for delay, wantsRelease := range map[time.Duration]bool{time.Second: true, 3 * time.Second: false} {
		synctest.Test(t, func(t *testing.T) {
			var isFreed atomic.Bool
			node := roundTripperFunc(func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPut {
					time.Sleep(delay)
					return parseResponse(answer("ok put"), r)
				}
				isFreed.Store(r.Method == http.MethodDelete)
				return parseResponse(answer("ok delete"), r)
			})
			client := must(kvorum.New(kvorum.Config{Endpoints: []string{"in-memory"}, Transport: node}))
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(time.Millisecond, cancel)
			is(t, errOf(client.Keyspace("shop").Lock(ctx, "a", time.Hour)), kvorum.ErrOutcomeUnknown)
			client.Close()
			equal(t, isFreed.Load(), wantsRelease)
			time.Sleep(time.Minute)
		})
	}
}
