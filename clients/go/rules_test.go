package kvorum_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kvorum.dev/kvorum"
)

// inMemory returns a keyspace whose requests get the answers of a function. It works with the
// simulated clock of synctest.
func inMemory(t *testing.T, config kvorum.Config, answerTo func(*http.Request) string) *kvorum.Keyspace {
	config.Endpoints = []string{"in-memory"}
	config.Transport = roundTripperFunc(func(r *http.Request) (*http.Response, error) {
		return parseResponse(answerTo(r), r)
	})
	return connect(t, config)
}

func parseResponse(text string, r *http.Request) (*http.Response, error) {
	return http.ReadResponse(bufio.NewReader(strings.NewReader(text)), r)
}

// parseEndlessResponse returns a body that stays open after the text, until the request is cancelled.
func parseEndlessResponse(text string, r *http.Request) (*http.Response, error) {
	silence, end := io.Pipe()
	context.AfterFunc(r.Context(), func() { end.Close() })
	return http.ReadResponse(bufio.NewReader(io.MultiReader(strings.NewReader(text), silence)), r)
}

func TestBadOperationsFailAlone(t *testing.T) {
	seed := rand.Uint64()
	t.Log("seed", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	node := &fakeNode{intercept: func(w http.ResponseWriter, r fakeRequest, carryOut func(http.ResponseWriter)) {
		for _, op := range r.ops {
			equal(t, strings.HasPrefix(op.Key, "invalid") || op.Key == "", false)
			if strings.HasPrefix(op.Key, "rejected") {
				sendProblem(w, 400, "bad-body")
				return
			}
		}
		carryOut(w)
	}}
	ops := []kvorum.Op{
		kvorum.OpGet(""),
		kvorum.OpGet("invalid" + strings.Repeat("k", 1018)),
		kvorum.OpPut("invalid bound", nil, kvorum.Min(0)),
		kvorum.OpDelete("invalid header", kvorum.IdempotencyKey("k")),
		kvorum.OpPut("good"+strings.Repeat("k", 1020), bytes.Repeat([]byte("v"), 1<<20)),
	}
	for i := range 700 {
		ops = append(ops, kvorum.OpAdd(fmt.Sprint([]string{"rejected", "good"}[min(random.IntN(100), 1)], i), 1))
	}
	random.Shuffle(len(ops), func(i, j int) { ops[i], ops[j] = ops[j], ops[i] })
	results, err := node.connect(t, kvorum.Config{}).Batch(t.Context(), ops...)
	equal(t, strings.HasPrefix(outcome(err), "not done"), true)
	for _, result := range results {
		if strings.HasPrefix(result.Key, "good") {
			is(t, result.Err, nil)
		} else if failure, ok := result.Err.(*kvorum.Error); !ok || failure.Key != result.Key {
			t.Errorf("the key %q has the error %v", result.Key, result.Err)
		}
	}
}

func TestOnlyTheContextOrCloseEndsABatchUnderARateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := must(kvorum.New(kvorum.Config{MaxCalls: 1, Transport: roundTripperFunc(func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodPost {
				return parseResponse(answer("wait four seconds"), r)
			}
			return parseResponse(answer("ok get"), r)
		})}))
		shop, began := client.Keyspace("default"), time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		limited := start(func() error { return errOf(shop.Batch(ctx, kvorum.OpPut("a", nil))) })
		unlimited := start(func() error { return errOf(shop.Batch(t.Context(), kvorum.OpPut("a", nil))) })
		is(t, limited(), context.DeadlineExceeded)
		equal(t, time.Since(began).Round(time.Minute), time.Hour)
		must(shop.Get(t.Context(), "a")) // the batch doesn't keep the only place
		client.Close()
		is(t, unlimited(), kvorum.ErrClosed)
	})
}

func TestAPartInDoubtIsRepeatedForFiveMinutesAtMost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var first, last time.Time
		shop := inMemory(t, kvorum.Config{}, func(*http.Request) string {
			if last = time.Now(); first.IsZero() {
				first = last
				return answer("504 outcome-unknown")
			}
			return answer("wait four seconds")
		})
		is(t, errOf(shop.Batch(t.Context(), kvorum.OpAdd("a", 1))), kvorum.ErrOutcomeUnknown)
		if repeatedFor := last.Sub(first); repeatedFor < 290*time.Second || repeatedFor > 300*time.Second || time.Since(last) > 0 {
			t.Errorf("the last attempt came after %v, and the call ended %v later", repeatedFor, time.Since(last))
		}
	})
}

func TestAWaiterHonoursRetryAfterAndSlowsDown(t *testing.T) {
	for refusal, mostPolls := range map[string]int{"wait a second": 250, "wait an hour": 1} {
		synctest.Test(t, func(t *testing.T) {
			var polls atomic.Int32
			shop := inMemory(t, kvorum.Config{}, func(r *http.Request) string {
				if r.Method == http.MethodPut {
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

func TestASecondLoopOverAWatchGoesOn(t *testing.T) {
	node := startNode(t, answer("change"), answer("ok watch"))
	events := must(node.keyspace(t).Watch(t.Context(), kvorum.WatchOptions{From: "c0"}))
	for _, want := range []string{"a", "end"} {
		for event, err := range events {
			equal(t, must(event, err).Key, want)
			break
		}
	}
	equal(t, node.requests()[1].URL.Query().Get("from"), "c1")
}

func TestTheCursorOfAListStaysInTheClientAndANewListIsLogged(t *testing.T) {
	var log bytes.Buffer
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	page := answer("page of a list")
	node := startNode(t, page, answer("400 bad-cursor"), page, answer("whole list"))
	for event, err := range must(node.keyspace(t).Watch(t.Context(), kvorum.WatchOptions{From: kvorum.FromStart, Cursors: true})) {
		if must(event, err).Type == kvorum.EventCursor {
			equal(t, event.Cursor, "c1")
			break
		}
	}
	equal(t, strings.Count(log.String(), "lists its keys again"), 1)
}

func TestAWatchWaitsForASlowConsumerButNotForASilentNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests []*http.Request
		shop := connect(t, kvorum.Config{Transport: roundTripperFunc(func(r *http.Request) (*http.Response, error) {
			requests = append(requests, r)
			return parseEndlessResponse(answer("change"), r)
		})})
		var times []time.Time
		for event, err := range must(shop.Watch(t.Context(), kvorum.WatchOptions{From: "c0"})) {
			must(event, err)
			if times = append(times, time.Now()); len(times) == 2 {
				break
			}
			time.Sleep(time.Hour)
			is(t, requests[0].Context().Err(), nil)
		}
		equal(t, times[1].Sub(times[0]).Round(time.Second), time.Hour+15*time.Second)
	})
}

func panics(function func()) (has bool) {
	defer func() { has = recover() != nil }()
	function()
	return false
}

func panicInLoop[T any](sequence iter.Seq2[T, error]) func() {
	return func() {
		for range sequence {
			panic("in the loop")
		}
	}
}

func TestAPanicLeavesNothingBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests []*http.Request
		var commits int
		shop := inMemory(t, kvorum.Config{MaxCalls: 1}, func(r *http.Request) string {
			requests = append(requests, r)
			switch {
			case r.Method == http.MethodPost:
				commits++
				return answer("aborted")
			case r.URL.Query().Has("from"):
				return answer("change")
			case r.URL.Query().Has("limit"):
				return answer("first page")
			case strings.HasSuffix(r.URL.Path, "panic"):
				panic("in the transport")
			}
			return answer("ok get")
		})
		ctx, began, runs := t.Context(), time.Now(), 0
		for _, function := range []func(){
			panicInLoop(shop.Scan(ctx, kvorum.Range{})),
			panicInLoop(must(shop.Watch(ctx, kvorum.WatchOptions{From: "c0"}))),
			func() { must(shop.Get(ctx, "panic")) },
			func() {
				must(0, shop.Transact(ctx, func(tx *kvorum.Tx) error {
					tx.Put("a", nil)
					if runs++; runs == 2 { // this run has the turn at the key
						panic("in the transaction")
					}
					return nil
				}))
			},
		} {
			equal(t, panics(function), true)
		}
		is(t, shop.Transact(ctx, func(tx *kvorum.Tx) error { return errOf(tx.Get("a")) }), nil)
		equal(t, time.Since(began), 0) // nothing has waited for a place or a turn
		equal(t, commits, 1)
		for _, r := range requests {
			is(t, r.Context().Err(), context.Canceled)
		}
	})
}
