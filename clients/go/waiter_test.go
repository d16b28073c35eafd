package kvorum_test

import (
	"context"
	"net/http"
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
