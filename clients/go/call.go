package kvorum

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// A call is one request with all its attempts.
type call struct {
	method, path string
	query        string // each parameter ends with "&"
	header       string // each line ends with CRLF
	body         []byte
	leader       *endpoint // for the first attempt
	isWrite      bool
	isIdempotent bool // a write that may be repeated without a writer

	// read takes each answer that isn't a node's error.
	read func(*answer) *Error
	// openStream, if set, takes over the connection of a watch.
	openStream func(*conn, *answer)
	// lockTimeout is set for the requests of a lock, which must not wait for other calls.
	lockTimeout time.Duration

	deadline   time.Time
	maxSilence time.Duration // after it, a call that may be repeated goes to another node
	writer     string
	inDoubt    bool // an attempt may have been applied, and only a node's result ends that doubt
}

func (c *call) isRepeatable() bool { return !c.isWrite || c.isIdempotent || c.writer != "" }

func (k *Keyspace) run(ctx context.Context, c *call) error {
	err := k.send(ctx, c)
	return unknownIf(c.inDoubt, err)
}

// send leaves it to its caller to report c.inDoubt.
func (k *Keyspace) send(ctx context.Context, c *call) error {
	client := k.client
	c.deadline = deadlineOf(ctx, cmp.Or(c.lockTimeout, client.timeout))
	c.maxSilence = min(max(time.Until(c.deadline)/3, 500*time.Millisecond), 4*time.Second)
	if c.lockTimeout == 0 && c.openStream == nil {
		// A later start would likely end with an unknown outcome.
		if err := client.calls.acquire(ctx, time.Until(c.deadline)*3/4); err != nil {
			return fmt.Errorf("kvorum: waiting behind %d other calls: %w", cap(client.calls), err)
		}
		defer client.calls.release()
	}
	if refused := k.writersRefusedAt.Load(); c.isRepeatable() || refused != nil && time.Since(*refused) < time.Minute {
		return client.repeat(ctx, c)
	}
	w := client.writers.borrow()
	defer client.writers.giveBack(w)
	c.writer = w.next()
	err := client.repeat(ctx, c)
	if err == nil && c.writer == "" {
		now := time.Now()
		k.writersRefusedAt.Store(&now)
	}
	return err
}

// repeat follows the rules that ../cases.json has for all clients.
func (client *Client) repeat(ctx context.Context, c *call) error {
	var (
		failure   *Error
		pauses    backoff
		pause     time.Duration
		notBefore = map[*endpoint]time.Time{}
	)
	for {
		e, stop := client.pool.choose(c.leader), ctx.Err()
		c.leader = nil
		if failure != nil {
			stop = sleepBefore(ctx, c.deadline, max(pause, time.Until(notBefore[e])))
		}
		if client.pool.closed.Load() {
			stop = ErrClosed
		}
		if stop != nil && failure != nil {
			return fmt.Errorf("%w: %w", stop, failure)
		} else if stop != nil {
			return stop
		}

		token, began := client.token.get(reloadInterval), time.Now()
		failure = client.attempt(ctx, c, e, token)
		if ctx.Err() != context.Canceled {
			client.pool.report(e, began, failure)
		}
		c.inDoubt = failure != nil && !failure.isResult() && (c.inDoubt || c.isWrite && failure.mayHaveApplied())
		switch {
		case failure == nil:
			return nil
		case c.writer != "" && !c.inDoubt && failure.mayBeDueToWriter():
			c.writer, pause = "", 0
		case failure.Status == http.StatusUnauthorized && client.token.get(0) != token:
			pause = 0
		case failure.isTransient() && (c.isRepeatable() || !c.inDoubt):
			pause, notBefore[e] = pauses.next(), time.Now().Add(failure.retryAfter)
		default:
			return failure
		}
		if failure.Type == "in-transaction" && c.lockTimeout == 0 { // each attempt begins at the end of the key's queue
			c.maxSilence = time.Minute
		}
	}
}

func (client *Client) attempt(ctx context.Context, c *call, e *endpoint, token string) *Error {
	e.attempts.Add(1)
	defer e.attempts.Add(-1)
	noAnswer := func(err error, unsent bool) *Error {
		return &Error{Endpoint: e.url.String(), cause: cmp.Or(ctx.Err(), err), unsent: unsent}
	}
	conn, err := client.pool.borrow(ctx, e, min(c.maxSilence, time.Until(c.deadline)))
	if err != nil {
		return noAnswer(err, true)
	}
	stopClosing := context.AfterFunc(ctx, conn.close)
	response, err := c.send(conn, e, token)
	a := answer{Response: response, endpoint: e.url}
	if err == nil && c.openStream != nil && a.StatusCode == http.StatusOK && a.hasType("text/event-stream") {
		stopClosing()
		c.openStream(conn, &a)
		return nil
	}
	if err == nil {
		err = a.readBody()
	}
	var failure *Error
	if err != nil {
		failure = noAnswer(err, false)
	} else if failure = a.problem(); failure == nil {
		failure = c.read(&a)
	}
	if stopClosing() && (failure == nil || !failure.isOutage()) && !response.Close {
		client.pool.giveBack(e, conn)
	} else {
		conn.close()
	}
	return failure
}

// send tells the node to give up shortly before the client would, so that its answer arrives.
func (c *call) send(conn *conn, e *endpoint, token string) (*http.Response, error) {
	left := time.Until(c.deadline)
	conn.deadline, conn.maxSilence = c.deadline, min(c.maxSilence, left)
	nodeTimeout := conn.maxSilence - min(time.Second, conn.maxSilence/4)
	if !c.isRepeatable() {
		conn.maxSilence, nodeTimeout = left, max(nodeTimeout, left/2)
	}
	query, header := c.query, c.header
	if c.writer != "" {
		query += "writer=" + c.writer + "&"
	}
	if c.openStream == nil {
		query += "timeout=" + millis(max(nodeTimeout, time.Millisecond))
	}
	if token != "" {
		header += "Authorization: Bearer " + token + "\r\n"
	}
	if c.method != http.MethodGet {
		header += "Content-Length: " + strconv.Itoa(len(c.body)) + "\r\n"
	}
	return conn.roundTrip(c.body, c.method, " ", e.url.EscapedPath(), c.path, "?", strings.TrimSuffix(query, "&"),
		" HTTP/1.1\r\nHost: ", e.url.Host, "\r\nAccept-Encoding: identity\r\n", header, "\r\n")
}
