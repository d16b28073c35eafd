package kvorum

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"log/slog"
	"sync/atomic"
	"time"
)

// FromStart as [WatchOptions.From] lists all existing keys first.
const FromStart = "start"

const fromNow = "now"

// A kubelet may take over a minute to replace the file of a token.
const maxUnauthenticated = 2 * time.Minute

// WatchOptions select what a watch reports. The zero value has changes of all keys from now on.
type WatchOptions struct {
	Prefix string
	// From is [FromStart], or the cursor of an earlier watch.
	From string
	// AllChanges skips no state of a key. The keyspace's history must keep values.
	AllChanges bool
	// Cursors adds events of the type [EventCursor].
	Cursors bool
}

// An EventType says what an [Event] reports.
type EventType string

const (
	EventPut    EventType = "put"
	EventDelete EventType = "delete"
	EventExpire EventType = "expire"
	// EventStart says that all keys follow as puts, so a copy forgets what it has. It may come again.
	EventStart EventType = "start"
	// EventListed says that all keys have come.
	EventListed EventType = "listed"
	// EventCursor has the position after all events so far.
	EventCursor EventType = "cursor"
)

// An Event has an entry if it is a change.
type Event struct {
	Type EventType
	Entry
	Cursor string
}

// Watch returns when it has its position, so its events miss no later write. They resume at another
// node by themselves, and a change may then come twice.
//
// The events end with an error: that of the context, a node's rejection, or [ErrHistoryGone]. A watch
// from [FromStart] lists the keys again in place of the last, unless it has AllChanges and its list is
// complete. A further loop over the events goes on where the previous loop has stopped.
func (k *Keyspace) Watch(ctx context.Context, options WatchOptions) (iter.Seq2[Event, error], error) {
	first := position{cursor: cmp.Or(options.From, fromNow), isInList: options.From == FromStart}
	if first.cursor == fromNow {
		ctx, cancel := context.WithTimeout(ctx, k.client.timeout)
		defer cancel()
		if err := k.follow(ctx, options, &first, func(event Event) bool { return event.Type != EventCursor }); err != nil {
			return nil, err
		}
	}
	var stoppedAt atomic.Pointer[position]
	stoppedAt.Store(&first)
	return func(yield func(Event, error) bool) {
		at := *stoppedAt.Load()
		defer stoppedAt.Store(&at)
		err := k.follow(ctx, options, &at, func(event Event) bool {
			return event.Type == EventCursor && !options.Cursors || yield(event, nil)
		})
		if err != nil {
			yield(Event{}, err)
		}
	}, nil
}

// follow reads one stream after the other. It returns nil when emit has returned false.
func (k *Keyspace) follow(ctx context.Context, options WatchOptions, at *position, emit func(Event) bool) error {
	var pauses backoff
	var connectedAt, rejectedAt time.Time
	waits := retryAfters{}
	for {
		events, err := k.openStream(ctx, options, at, waits)
		if err == nil {
			connectedAt, rejectedAt = time.Now(), time.Time{}
			err = events.read(ctx, at, emit)
			if time.Since(connectedAt) > time.Second {
				pauses = backoff{}
			}
		}
		last := lastAttempt(err)
		switch {
		case last == nil || events == nil && at.cursor == fromNow:
			return err
		case mustListAgain(options, at, last):
			at.cursor, at.isInList = FromStart, true
		case last.Type == "unauthenticated" && !connectedAt.IsZero():
			if rejectedAt = cmp.Or(rejectedAt, time.Now()); time.Since(rejectedAt) > maxUnauthenticated {
				return err
			}
		case !last.isTransient():
			return err
		}
		if stop := k.client.sleep(ctx, max(pauses.next(), k.client.pool.firstFreeIn(waits))); stop != nil {
			return stop
		}
		if events == nil && (last.isTransient() || last.Type == "unauthenticated") {
			slog.Warn("kvorum: no node serves a watch; the client keeps trying", "error", err)
		}
	}
}

// mustListAgain reports whether a new list of all keys is the remedy for a failure.
func mustListAgain(options WatchOptions, at *position, failure *Error) bool {
	return errors.Is(failure, ErrHistoryGone) && (at.isInList || options.From == FromStart && !options.AllChanges)
}
