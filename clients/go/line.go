package kvorum

import (
	"context"
	"time"
)

// A request waits as long as its waiter has waited so far, within these limits. The lower one finds a
// frozen node soon, and the upper one stays below the minute after which proxies give up.
const (
	minLineWait = 10 * time.Second
	maxLineWait = 50 * time.Second
)

// maxLeaveTime is how long a waiter whose context has ended waits for the outcome of its request.
const maxLeaveTime = 250 * time.Millisecond

// A lineWait lets a put wait in the line of its key, or a get for a change. Only the first attempt waits.
// A repeat just learns whether that one has taken the key.
type lineWait struct {
	since    time.Time // when the waiter began, which keeps its place from one request to the next
	duration time.Duration
	ctx      context.Context // ends the first attempt; the node then takes the request out of the line
}

func newLineWait(ctx context.Context, since time.Time) *lineWait {
	duration := min(max(time.Since(since), minLineWait), maxLineWait)
	if deadline, ok := ctx.Deadline(); ok {
		duration = min(duration, time.Until(deadline)-minAttemptTime) // so that the answer arrives
	}
	return &lineWait{since: since, duration: max(duration, time.Millisecond), ctx: ctx}
}

// prepare adds the wait to an attempt, and returns the attempt's context.
func (w *lineWait) prepare(ctx context.Context, x *exchange, isFirst bool) context.Context {
	duration := time.Millisecond
	if isFirst {
		duration, ctx = w.duration, w.ctx
		x.maxSilence, x.deadline, x.waitsInLine = x.maxSilence+duration, x.deadline.Add(duration), true
	}
	x.request.query = append(x.request.query, "wait="+millis(duration))
	if x.request.isWrite {
		x.request.query = append(x.request.query, "waited="+millis(max(time.Since(w.since), time.Millisecond)))
	}
	return ctx
}

// lacksLines reports whether the cluster has refused a wait because it can't do that yet.
func lacksLines(err error) bool {
	last := lastAttempt(err)
	return last != nil && (last.Type == "bad-parameter" || last.Type == "not-available")
}
