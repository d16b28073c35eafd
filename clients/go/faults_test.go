//go:build cluster

package kvorum_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

// runThroughFaults lets the test run beside the other loads of .ci/clients faults.
func runThroughFaults(t *testing.T) (isRunning func() bool) {
	if os.Getenv("STOP_FILE") == "" {
		t.Skip(".ci/clients faults runs this")
	}
	t.Parallel()
	return func() bool { return errors.Is(errOf(os.Stat(os.Getenv("STOP_FILE"))), os.ErrNotExist) }
}

// Callers put unique keys and read each other's last one. Some calls have a deadline or are cancelled,
// and some answers are lost.
func TestJoinedCallsKeepTheirPromisesThroughFaults(t *testing.T) {
	isRunning, config := runThroughFaults(t), kvorum.ConfigFromEnv()
	var batches atomic.Int64
	config.WrapTransport = func(next http.RoundTripper) http.RoundTripper {
		return roundTripperFunc(func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodPost {
				batches.Add(1)
			}
			response, err := next.RoundTrip(r)
			if err != nil || rand.IntN(30) > 0 {
				return response, err
			}
			return nil, errors.Join(io.ErrUnexpectedEOF, response.Body.Close())
		})
	}
	checker, ctx, prefix := cluster(t)
	shop := connect(t, config)
	var latest atomic.Pointer[kvorum.Entry]
	var puts sync.Map // the ETag of each acknowledged put, and 0 for each that is not done
	var callers sync.WaitGroup
	for caller := range 12 {
		callers.Go(func() {
			var buffer []byte
			for n := 0; isRunning(); n++ {
				hurried, cancel := withRandomLimit(ctx)
				key := fmt.Sprint(prefix, caller, "/", n)
				buffer = append(buffer[:0], key...)
				etag, err := shop.Put(hurried, key, buffer, kvorum.IfAbsent())
				clear(buffer)
				if err == nil {
					latest.Store(&kvorum.Entry{Key: key, Value: []byte(key), ETag: etag})
				}
				if !errors.Is(err, kvorum.ErrOutcomeUnknown) {
					puts.Store(key, etag)
				}
				if want := latest.Load(); err == nil {
					var got kvorum.Entry
					if got, err = shop.Get(hurried, want.Key); err == nil {
						equal(t, got, *want)
					}
				}
				if err != nil && (hurried == ctx || !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled)) {
					t.Errorf("a call after the put of %s has failed for no reason of its own: %v", key, err)
				}
				cancel()
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	callers.Wait()
	stored := map[string]kvorum.ETag{}
	for entry, err := range checker.Scan(ctx, kvorum.Range{Prefix: prefix}) {
		equal(t, string(must(entry, err).Value), entry.Key)
		stored[entry.Key] = entry.ETag
	}
	for key, etag := range puts.Range {
		equal(t, stored[key.(string)], etag.(kvorum.ETag))
	}
	equal(t, batches.Load() > 0 && len(stored) > 0, true)
}

func withRandomLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	switch rand.IntN(4) {
	case 0:
		return context.WithTimeout(ctx, rand.N(time.Second))
	case 1:
		cancelled, cancel := context.WithCancel(ctx)
		time.AfterFunc(rand.N(50*time.Millisecond), cancel)
		return cancelled, cancel
	}
	return ctx, func() {}
}
