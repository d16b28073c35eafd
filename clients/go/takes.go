package kvorum

import (
	"context"
	"sync"
	"time"
)

const maxCloseTime = 2 * time.Second

// lockTakes has the requests for locks that are under way. One that was cancelled goes on in the background,
// to free a lock that it has taken. Its keys are channels that are closed at that end, and its values the
// callers' contexts.
type lockTakes struct{ all sync.Map }

// begin returns the function to call when the request has ended.
func (t *lockTakes) begin(ctx context.Context) (end func()) {
	ended := make(chan struct{})
	t.all.Store(ended, ctx)
	return func() {
		t.all.Delete(ended)
		close(ended)
	}
}

func (t *lockTakes) awaitCancelled() {
	timeout := time.After(maxCloseTime)
	for ended, ctx := range t.all.Range {
		if ctx.(context.Context).Err() == nil {
			continue
		}
		select {
		case <-ended.(chan struct{}):
		case <-timeout:
			return
		}
	}
}
