package kvorum

import (
	"context"
	"math/rand/v2"
	"time"
)

// With less time than this, an attempt would only turn a refusal into an unknown outcome.
const minAttemptTime = 50 * time.Millisecond

// A backoff yields random pauses that grow from 20 ms to a second.
type backoff struct{ limit time.Duration }

func (b *backoff) next() time.Duration {
	b.limit = min(max(2*b.limit, 20*time.Millisecond), time.Second)
	return jitter(b.limit)
}

// jitter returns a random time between half of the limit and the limit.
func jitter(limit time.Duration) time.Duration { return limit - rand.N(limit/2+1) }

// sleep ends early, with the reason, when the context ends or the client is closed.
func (c *Client) sleep(ctx context.Context, pause time.Duration) error {
	select {
	case <-time.After(pause):
	case <-ctx.Done():
	case <-c.closed:
	}
	return c.reasonToStop(ctx)
}

// sleepBefore fails at once if the pause leaves no time for an attempt.
func (c *Client) sleepBefore(ctx context.Context, deadline time.Time, pause time.Duration) error {
	if c.reasonToStop(ctx) == nil && time.Until(deadline)-pause < minAttemptTime {
		return context.DeadlineExceeded
	}
	return c.sleep(ctx, pause)
}

func (c *Client) reasonToStop(ctx context.Context) error {
	if c.isClosed() {
		return ErrClosed
	}
	return ctx.Err()
}

func deadlineOf(ctx context.Context, timeout time.Duration) time.Time {
	return limitedBy(ctx, time.Now().Add(timeout))
}

// limitedBy returns the context's deadline if that is the earlier one.
func limitedBy(ctx context.Context, deadline time.Time) time.Time {
	if sooner, ok := ctx.Deadline(); ok && sooner.Before(deadline) {
		return sooner
	}
	return deadline
}

// maxQueueTime says how long a call may wait behind others. A write that starts later would likely
// end with an unknown outcome.
func maxQueueTime(deadline time.Time) time.Duration { return time.Until(deadline) * 3 / 4 }

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// An instant is a reading of both clocks. The monotonic one may stand still while the machine is
// suspended, and the wall clock may be set back.
type instant struct{ monotonic, wall time.Time }

func instantOf(t time.Time) instant { return instant{monotonic: t, wall: t.Round(0)} }

// until believes the clock by which more time passes.
func (i instant) until(t time.Time) time.Duration { return max(t.Sub(i.monotonic), t.Sub(i.wall)) }

type semaphore chan struct{}

func (s semaphore) tryAcquire() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s semaphore) acquire(ctx context.Context, timeout time.Duration) error {
	if s.tryAcquire() {
		return nil
	}
	select {
	case s <- struct{}{}:
		return nil
	case <-time.After(timeout):
		return context.DeadlineExceeded
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s semaphore) release() { <-s }
