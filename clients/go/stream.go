package kvorum

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	maxStreamSilence = 15 * time.Second // a node is silent for 8 s while a shard has no leader
	maxEventBytes    = 8 << 20
)

// A stream has the server-sent events of one connection of a watch.
type stream struct {
	*answer
	conn *conn
	pool *pool
}

// openStream sends no "Accept: text/event-stream", with which nodes hide a 503 and a 410.
func (k *Keyspace) openStream(ctx context.Context, options WatchOptions) (opened *stream, err error) {
	query := url.Values{"from": {options.From}, "prefix": {options.Prefix}}
	if options.AllChanges {
		query.Set("changes", "all")
	}
	err = k.run(ctx, &call{
		method: http.MethodGet,
		path:   "/watch/" + k.name,
		query:  query.Encode() + "&",
		read:   (*answer).foreign,
		openStream: func(c *conn, a *answer) {
			c.maxSilence, c.deadline = maxStreamSilence, time.Time{}
			opened = &stream{a, c, k.client.pool}
		},
	})
	return opened, err
}

// read advances the cursor until the stream ends. It returns nil when emit has returned false.
func (s *stream) read(ctx context.Context, cursor *string, emit func(Event) bool) error {
	defer s.conn.close()
	defer context.AfterFunc(ctx, s.conn.close)()
	if *cursor == FromStart && !emit(Event{Type: EventStart}) {
		return nil
	}
	lines := bufio.NewScanner(s.Body)
	lines.Buffer(nil, maxEventBytes)
	fields := map[string]string{}
	for ctx.Err() == nil && !s.pool.closed.Load() && lines.Scan() {
		if line := lines.Text(); line != "" {
			name, value, _ := strings.Cut(line, ":")
			fields[name] = strings.TrimPrefix(value, " ")
			continue
		}
		event, err := s.event(fields["event"], fields["data"])
		if err != nil || event.Type != "" && !emit(event) {
			return err
		}
		if id := fields["id"]; id != "" && id != *cursor {
			if *cursor = id; !emit(Event{Type: EventCursor, Cursor: id}) {
				return nil
			}
		}
		clear(fields)
	}
	return &Error{Endpoint: s.endpoint.String(), cause: cmp.Or(lines.Err(), io.EOF)}
}

// event returns no type for heartbeats, and for the events of newer nodes.
func (s *stream) event(name, data string) (Event, error) {
	var r row
	err := json.Unmarshal([]byte(data), &r)
	switch {
	case name == "listed":
		return Event{Type: EventListed}, nil
	case name == "gone":
		return Event{}, s.failure(http.StatusGone, cmp.Or(r.Reason, "history-gone"), "the watch can't go on")
	case name != "" || data == "":
		return Event{}, nil
	case err != nil || r.Type == "": // to skip it could hide a change
		return Event{}, s.failure(s.StatusCode, "", "an event of the watch is unreadable")
	}
	return Event{Type: EventType(r.Type), Entry: r.entry()}, nil
}
