package kvorum_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kvorum.dev/kvorum"
)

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
