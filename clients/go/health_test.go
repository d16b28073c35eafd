package kvorum_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kvorum.dev/kvorum"
)

func TestACallersShortLimitBlamesNoNode(t *testing.T) {
	for _, ending := range []string{"deadline", "no-leader", "outcome-unknown"} {
		t.Run(ending, func(t *testing.T) {
			var hurriedHost atomic.Value
			var again atomic.Bool
			hurried, cancel := context.WithTimeout(t.Context(), 700*time.Millisecond)
			defer cancel()
			handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch {
				case !strings.HasSuffix(r.URL.Path, "hurried"):
					again.CompareAndSwap(false, hurriedHost.Load() == r.Host)
					sendETag(w, r)
				case !hurriedHost.CompareAndSwap(nil, r.Host):
					sendETag(w, r)
				case ending == "deadline":
					<-r.Context().Done()
				default:
					sendProblem(w, map[string]int{"no-leader": 503, "outcome-unknown": 504}[ending], ending)
				}
			})
			shop := connect(t, kvorum.Config{Endpoints: []string{serve(t, handler), serve(t, handler)}})
			began := time.Now()
			if err := errOf(shop.Put(hurried, "hurried", nil)); hurriedHost.Load() == nil || time.Since(began) >= time.Second {
				t.Skip("the machine is too busy for a short limit: ", err)
			}
			for range 2 {
				must(shop.Put(t.Context(), "a", nil))
			}
			equal(t, again.Load(), true)
		})
	}
}

func TestShortWaitsForASilentNodeAddUp(t *testing.T) {
	t.Parallel()
	silent, sound := startNode(t, "silence"), startNode(t, answer("ok get"))
	shop := connect(t, kvorum.Config{Endpoints: []string{silent.url, sound.url}})
	for range 30 {
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(300*time.Millisecond, cancel)
		if err := errOf(shop.Get(ctx, "a")); err != nil {
			is(t, err, context.Canceled)
		}
	}
	if asked := len(silent.requests()); asked > 4 {
		t.Errorf("the silent node has got %d requests", asked)
	}
}

func TestALineThatAShortLimitHasEndedBlamesNoNode(t *testing.T) {
	for problemType, result := range map[string]string{
		"outcome-unknown": `{"status":504,"outcome":"unknown"}`,
		"busy":            `{"status":503,"type":"urn:kvorum:problem:busy","limit":"batch-time"}`,
	} {
		synctest.Test(t, func(t *testing.T) {
			hurried, cancel := context.WithTimeout(t.Context(), 700*time.Millisecond)
			defer cancel()
			asked := map[string]int{}
			shop := connect(t, kvorum.Config{Endpoints: []string{"a", "b"}, Transport: roundTripperFunc(func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPost {
					cancel()
					return parseResponse(answer("no lines")+result+"\n"+`{"lines":1,"failed":1}`+"\n", r)
				}
				asked[r.Host]++
				return parseResponse(answer("ok get"), r)
			})})
			var failure *kvorum.Error
			equal(t, errors.As(errOf(shop.Batch(hurried, kvorum.OpAdd("a", 1))), &failure), true)
			equal(t, failure.Type, problemType)
			for range 2 {
				must(shop.Get(t.Context(), "a"))
			}
			equal(t, asked, map[string]int{"a": 1, "b": 1})
		})
	}
}
