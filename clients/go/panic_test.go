package kvorum_test

import (
	"context"
	"iter"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kvorum.dev/kvorum"
)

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
