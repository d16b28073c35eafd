package kvorum

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"log/slog"
	"time"
)

// FromStart as [WatchOptions.From] lists all existing keys first.
const FromStart = "start"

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
// from [FromStart] without AllChanges lists the keys again in place of the last.
func (k *Keyspace) Watch(ctx context.Context, options WatchOptions) (iter.Seq2[Event, error], error) {
	if options.From = cmp.Or(options.From, "now"); options.From == "now" {
		ctx, cancel := context.WithTimeout(ctx, k.client.timeout)
		defer cancel()
		err := k.follow(ctx, options, func(event Event) bool {
			options.From = event.Cursor
			return event.Type != EventCursor
		})
		if err != nil {
			return nil, err
		}
	}
	return func(yield func(Event, error) bool) {
		err := k.follow(ctx, options, func(event Event) bool {
			return event.Type == EventCursor && !options.Cursors || yield(event, nil)
		})
		if err != nil {
			yield(Event{}, err)
		}
	}, nil
}

// follow reads one stream after the other. It returns nil when emit has returned false.
func (k *Keyspace) follow(ctx context.Context, options WatchOptions, emit func(Event) bool) error {
	var pauses backoff
	var connectedAt, rejectedAt time.Time
	listsAgain := options.From == FromStart && !options.AllChanges
	for {
		events, err := k.openStream(ctx, options)
		if err == nil {
			connectedAt, rejectedAt = time.Now(), time.Time{}
			err = events.read(ctx, &options.From, emit)
			if time.Since(connectedAt) > time.Second {
				pauses = backoff{}
			}
		}
		last := lastAttempt(err)
		switch {
		case last == nil || events == nil && options.From == "now":
			return err
		case errors.Is(err, ErrHistoryGone) && listsAgain:
			options.From = FromStart
		case last.Type == "unauthenticated" && !connectedAt.IsZero():
			if rejectedAt = cmp.Or(rejectedAt, time.Now()); time.Since(rejectedAt) > maxUnauthenticated {
				return err
			}
		case !last.isTransient():
			return err
		}
		if stop := sleep(ctx, max(pauses.next(), last.retryAfter)); stop != nil {
			return stop
		}
		if events == nil && !errors.Is(err, ErrHistoryGone) {
			slog.Warn("kvorum: a watch has no node, and keeps trying", "error", err)
		}
	}
}
