package kvorum

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"
)

const maxSlowdown = 30 * time.Second

// A waiter waits for a lock in the line of its key, and polls where the cluster has no lines. Its polls may
// share a rate limit with the renewals of the lock's holder, so it polls less often while it meets that limit.
type waiter struct {
	keyspace    *Keyspace
	key, holder string
	since       time.Time
	onlyPolls   bool

	waits    retryAfters // of all its requests
	pauses   backoff
	slowdown time.Duration // is added to each pause
}

func (w *waiter) acquire(ctx context.Context, ttl time.Duration) (*Lock, error) {
	for {
		lock, err := w.try(ctx, ttl)
		if errors.Is(err, ErrClosed) {
			return nil, err
		} else if last := lastAttempt(err); last != nil && last.isTransient() {
			slog.Warn("kvorum: no node has served the request for a lock; the client keeps trying", "error", err)
		} else if err != ErrLocked {
			return lock, err
		}
		if stop := w.awaitRelease(ctx, err); stop != nil {
			return nil, stop
		}
	}
}

// try goes on as long as its requests wait for all their time, and so keeps its place in the line.
func (w *waiter) try(ctx context.Context, ttl time.Duration) (*Lock, error) {
	untilClosed, cancel := w.keyspace.client.untilClosed(ctx)
	defer cancel()
	for !w.onlyPolls {
		line, began := newLineWait(untilClosed, w.since), time.Now()
		lock, err := w.keyspace.tryLock(ctx, w.key, ttl, w.holder, w.waits, line)
		w.onlyPolls = lacksLines(err)
		if err == ErrLocked && line.duration >= minLineWait && time.Since(began) >= line.duration && untilClosed.Err() == nil {
			w.pauses = backoff{}
		} else if !w.onlyPolls {
			return lock, err
		}
	}
	return w.keyspace.tryLock(ctx, w.key, ttl, w.holder, w.waits, nil)
}

// awaitRelease polls until the lock may be free, because a read costs less than a write that fails. A
// waiter that can go back into the line reads only to find a lock that it has taken unknowingly. The reason
// is the error of the last try to take the lock.
func (w *waiter) awaitRelease(ctx context.Context, reason error) error {
	for err := reason; ; {
		if stop := w.keyspace.client.sleep(ctx, w.pauseAfter(err)); stop != nil {
			return fmt.Errorf("%w: %w", stop, reason)
		}
		if reason == ErrLocked && !w.onlyPolls {
			return nil
		}
		var found Entry
		found, err = w.send(ctx, OpGet(w.key))
		switch {
		case err == nil && string(found.Value) == w.holder: // a request whose answer was lost has taken it
			if _, err = w.send(ctx, OpDelete(w.key, IfMatch(found.ETag))); err == nil {
				return nil
			}
		case err == nil:
			reason = ErrLocked
		case isRateLimited(err) || ctx.Err() != nil: // the next pause is longer, or ends the wait
		case errors.Is(err, context.DeadlineExceeded) && reason == ErrLocked: // the holder likely still has it
		default:
			return nil
		}
	}
}

// pauseAfter takes the error of the last request, or nil.
func (w *waiter) pauseAfter(err error) time.Duration {
	if isRateLimited(err) {
		w.slowdown = min(max(2*w.slowdown, 2*time.Second), maxSlowdown)
	} else {
		w.slowdown -= w.slowdown / 8
	}
	return max(w.pauses.next()+jitter(w.slowdown), w.keyspace.client.pool.firstFreeIn(w.waits))
}

func (w *waiter) send(ctx context.Context, op Op) (Entry, error) {
	deadline := deadlineOf(ctx, w.keyspace.client.timeout)
	return w.keyspace.sendAlone(ctx, op, &call{deadline: deadline, waits: w.waits, onRateLimit: failAtOnce})
}

func isRateLimited(err error) bool {
	last := lastAttempt(err)
	return last != nil && last.Status == http.StatusTooManyRequests
}
