package kvorum

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"time"
)

const (
	maxStreamSilence  = 15 * time.Second // a node is silent for 8 s while a shard has no leader
	maxEventBytes     = 8 << 20
	streamBufferBytes = 16 << 10
)

// A position says where a watch goes on.
type position struct {
	cursor string // the parameter "from"
	// isInList is set while the cursor is FromStart, or the id of a listed key. The application never gets
	// such an id, because a watch that began there would not tell it that a list is under way.
	isInList bool
	// hasStarted is set when the application has got an EventStart.
	hasStarted bool
}

// A stream has the server-sent events of one connection of a watch.
type stream struct {
	*answer
	client *Client
}

// openStream sends no "Accept: text/event-stream", with which nodes hide a 503 and a 410.
func (k *Keyspace) openStream(ctx context.Context, options WatchOptions, from *position, waits retryAfters) (opened *stream, err error) {
	c := k.newCall(ctx, request{
		method:     http.MethodGet,
		path:       "/watch/" + k.name,
		query:      []string{"from=" + url.QueryEscape(from.cursor), "prefix=" + url.QueryEscape(options.Prefix)},
		read:       (*answer).foreign,
		openStream: func(a *answer) { opened = &stream{a, k.client} },
	})
	c.waits = waits
	if options.AllChanges {
		c.query = append(c.query, "changes=all")
	}
	if from.isInList {
		c.header = append(c.header, headerField{"Prefer", "resumable-list"})
	}
	err = c.run(ctx)
	return opened, err
}

// read advances the position until the stream ends. It returns nil when emit has returned false.
func (s *stream) read(ctx context.Context, at *position, emit func(Event) bool) error {
	defer s.Body.Close()
	if at.cursor == FromStart {
		if at.hasStarted {
			slog.Warn("kvorum: a watch lists its keys again from the start", "endpoint", s.endpoint.String())
		}
		at.hasStarted = true
		if !emit(Event{Type: EventStart}) {
			return nil
		}
	}
	lines := bufio.NewScanner(s.Body)
	lines.Buffer(make([]byte, streamBufferBytes), maxEventBytes)
	fields, isListed := eventFields{}, !at.isInList
	for s.client.reasonToStop(ctx) == nil && lines.Scan() {
		if line := lines.Bytes(); len(line) > 0 {
			fields.add(line)
			continue
		}
		event, err := s.event(fields.name, fields.data)
		if err != nil {
			return err
		}
		isListed = isListed || event.Type == EventListed
		isListedKey := !isListed && event.Type == EventPut
		wantsMore := event.Type == "" || emit(event)
		if id := fields.id; id != "" && id != at.cursor {
			at.cursor, at.isInList = id, isListedKey
			wantsMore = wantsMore && (isListedKey || emit(Event{Type: EventCursor, Cursor: id}))
		}
		if !wantsMore {
			return nil
		}
		fields = eventFields{}
	}
	return &Error{Endpoint: s.endpoint.String(), cause: cmp.Or(lines.Err(), io.EOF)}
}

// eventFields has the lines of one server-sent event.
type eventFields struct {
	name, id string
	data     []byte
}

func (f *eventFields) add(line []byte) {
	name, value, _ := bytes.Cut(line, []byte(":"))
	value = bytes.TrimPrefix(value, []byte(" "))
	switch string(name) {
	case "event":
		f.name = string(value)
	case "id":
		f.id = string(value)
	case "data":
		f.data = bytes.Clone(value)
	}
}

// event returns no type for heartbeats, and for the events of newer nodes.
func (s *stream) event(name string, data []byte) (Event, error) {
	var r row
	err := r.parse(data)
	switch {
	case name == "listed":
		return Event{Type: EventListed}, nil
	case name == "gone":
		return Event{}, s.failure(http.StatusGone, cmp.Or(r.Reason, "history-gone"), "the watch can't go on")
	case name != "" || len(data) == 0:
		return Event{}, nil
	case err != nil || r.Type == "": // to skip it could hide a change
		return Event{}, s.failure(s.StatusCode, "", "an event of the watch is unreadable")
	}
	return Event{Type: EventType(r.Type), Entry: r.entry()}, nil
}

// A streamBody gives up a node that is silent. The time that the application spends between two reads
// doesn't count.
type streamBody struct {
	source   io.ReadCloser
	watchdog *time.Timer // cancels the request
	cancel   context.CancelCauseFunc
}

func (b *streamBody) Read(p []byte) (int, error) {
	b.watchdog.Reset(maxStreamSilence)
	n, err := b.source.Read(p)
	if hasFired := !b.watchdog.Stop(); hasFired && err != nil {
		err = os.ErrDeadlineExceeded
	}
	return n, err
}

func (b *streamBody) Close() error {
	b.cancel(nil)
	return b.source.Close()
}
