package kvorum

import (
	"context"
	"errors"
	"slices"
	"time"
)

// waitFor sends an operation alone, with as many requests as its option [Wait] needs. A request may end
// early, as after the loss of its node. The next one then waits for the rest of the time.
func waitFor[T any](ctx context.Context, k *Keyspace, op Op, send func(Op, *call) (T, error)) (T, error) {
	i := slices.IndexFunc(op.options, Option.isWait)
	if i < 0 {
		return send(op, k.newCall(ctx, request{}))
	}
	since, wait := time.Now(), op.options[i].wait
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)-2*minAttemptTime) // so that the last answer arrives
	}
	op.options = slices.DeleteFunc(slices.Clone(op.options), Option.isWait)
	untilClosed, cancel := k.client.untilClosed(ctx)
	defer cancel()
	for pauses := (backoff{}); ; {
		c, began := k.newCall(ctx, request{}), time.Now()
		c.line = &lineWait{since: since, duration: max(min(wait-began.Sub(since), maxLineWait), time.Millisecond), ctx: untilClosed}
		result, err := send(op, c)
		// A further request with the same idempotency key would get the answer of the first.
		if !errors.Is(err, op.errorOfVainWait()) || c.isIdempotent {
			return result, err
		}
		if time.Since(began) < c.line.duration {
			if stop := k.client.sleep(ctx, min(pauses.next(), wait-time.Since(since))); stop != nil {
				return result, stop
			}
		}
		if time.Since(since) >= wait {
			return result, err
		}
	}
}

func (op Op) errorOfVainWait() error {
	switch {
	case op.isWrite():
		return ErrConditionFailed
	case slices.ContainsFunc(op.options, Option.isIfChanged):
		return ErrNotModified
	}
	return ErrNotFound
}

// untilClosed returns a context that also ends when the client is closed.
func (c *Client) untilClosed(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		select {
		case <-c.closed:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
