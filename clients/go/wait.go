package kvorum

import (
	"context"
	"math/rand/v2"
	"time"
)

// A backoff yields random pauses that grow from 20 ms to a second.
type backoff struct{ limit time.Duration }

func (b *backoff) next() time.Duration {
	b.limit = min(max(2*b.limit, 20*time.Millisecond), time.Second)
	return b.limit/2 + rand.N(b.limit/2)
}

func sleep(ctx context.Context, pause time.Duration) error {
	select {
	case <-time.After(pause):
	case <-ctx.Done():
	}
	return ctx.Err()
}

// sleepBefore fails at once if the pause leaves no time for an attempt, which would only turn a
// refusal into an unknown outcome.
func sleepBefore(ctx context.Context, deadline time.Time, pause time.Duration) error {
	if ctx.Err() == nil && time.Until(deadline)-pause < 50*time.Millisecond {
		return context.DeadlineExceeded
	}
	return sleep(ctx, pause)
}

func deadlineOf(ctx context.Context, timeout time.Duration) time.Time {
	deadline := time.Now().Add(timeout)
	if sooner, ok := ctx.Deadline(); ok && sooner.Before(deadline) {
		return sooner
	}
	return deadline
}

type semaphore chan struct{}

func (s semaphore) acquire(ctx context.Context, timeout time.Duration) error {
	select {
	case s <- struct{}{}:
		return nil
	default:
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
