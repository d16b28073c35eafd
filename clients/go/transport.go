package kvorum

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"sync"
	"time"
)

// A directTransport is the default [http.RoundTripper]. It writes a request and reads the response on
// the caller's goroutine. [http.Transport] hands both to further goroutines, which slows a single
// caller down by more than a tenth.
//
// It sends each request once, and knows neither proxies nor redirects.
type directTransport struct {
	dialer  *dialer
	cas     *credential[*x509.CertPool] // nil if no endpoint has TLS
	tlsName string

	mu       sync.Mutex
	idle     map[origin][]*conn // in the order of their last use
	isClosed bool
}

type origin struct{ scheme, host string }

func originOf(u *url.URL) origin { return origin{u.Scheme, u.Host} }

func newDirectTransport(tlsName string) *directTransport {
	return &directTransport{dialer: newDialer(), tlsName: tlsName, idle: map[origin][]*conn{}}
}

// RoundTrip closes the connection if the request's context ends before the response's body is closed.
func (t *directTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	c, err := t.borrow(request.Context(), request.URL)
	if err != nil {
		if request.Body != nil {
			request.Body.Close()
		}
		return nil, err
	}
	began, stopClosing := time.Now(), context.AfterFunc(request.Context(), c.close)
	response, err := c.roundTrip(request)
	if err != nil {
		stopClosing()
		t.discard(c, reasonAfter(request.Context(), began))
		return nil, err
	}
	response.Body = &responseBody{
		transport:   t,
		origin:      originOf(request.URL),
		conn:        c,
		stopClosing: stopClosing,
		source:      response.Body,
		isComplete:  response.Body == http.NoBody,
		isLast:      response.Close,
	}
	return response, nil
}

// borrow reports to [httptrace] as [http.Transport] does. An exchange learns from that whether its
// request may have left.
func (t *directTransport) borrow(ctx context.Context, u *url.URL) (c *conn, err error) {
	trace := httptrace.ContextClientTrace(ctx)
	if trace != nil && trace.GetConn != nil {
		trace.GetConn(u.Host)
	}
	for c = t.takeIdle(originOf(u)); c != nil && !c.isUsable(); c = t.takeIdle(originOf(u)) {
		c.close()
	}
	isReused := c != nil
	if !isReused {
		if c, err = t.connect(ctx, u); err != nil {
			return nil, err
		}
	}
	if trace != nil && trace.GotConn != nil {
		trace.GotConn(httptrace.GotConnInfo{Conn: c.socket, Reused: isReused, WasIdle: isReused})
	}
	return c, nil
}

func (t *directTransport) connect(ctx context.Context, u *url.URL) (*conn, error) {
	if u.Scheme != "https" {
		return t.dialer.dial(ctx, u.Hostname(), cmp.Or(u.Port(), "80"), nil)
	}
	config := &tls.Config{ServerName: cmp.Or(t.tlsName, u.Hostname())}
	if t.cas != nil {
		config.RootCAs = t.cas.get(0)
	}
	return t.dialer.dial(ctx, u.Hostname(), cmp.Or(u.Port(), "443"), config)
}

// takeIdle returns nil if there is no idle connection.
func (t *directTransport) takeIdle(o origin) *conn {
	t.mu.Lock()
	defer t.mu.Unlock()
	idle := t.idle[o]
	if len(idle) == 0 {
		return nil
	}
	t.idle[o] = idle[:len(idle)-1]
	return idle[len(idle)-1]
}

func (t *directTransport) giveBack(o origin, c *conn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.isClosed {
		c.close()
		return
	}
	c.usedAt = time.Now()
	t.idle[o] = closeUsedUntil(append(t.idle[o], c), c.usedAt.Add(-maxIdle))
}

func (t *directTransport) discard(c *conn, reason demotionReason) {
	t.dialer.demote(c.address, reason)
	c.close()
}

// closeIdle closes the idle connections that were last used at the given time or earlier.
func (t *directTransport) closeIdle(o origin, usedUntil time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.idle[o] = closeUsedUntil(t.idle[o], usedUntil)
}

func (t *directTransport) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.isClosed = true
	for o, idle := range t.idle {
		t.idle[o] = closeUsedUntil(idle, time.Now())
	}
}

func closeUsedUntil(idle []*conn, until time.Time) (rest []*conn) {
	for len(idle) > 0 && !idle[0].usedAt.After(until) {
		idle[0].close()
		idle = idle[1:]
	}
	return idle
}

// A responseBody owns a connection until it is closed.
type responseBody struct {
	transport   *directTransport
	origin      origin
	conn        *conn // nil after Close
	stopClosing func() bool

	source     io.Reader
	isComplete bool
	isLast     bool // the connection takes no further request
}

func (b *responseBody) Read(p []byte) (int, error) {
	if b.conn == nil {
		return 0, http.ErrBodyReadAfterClose
	}
	n, err := b.source.Read(p)
	b.isComplete = err == io.EOF
	return n, err
}

func (b *responseBody) Close() error {
	c := b.conn
	if c == nil {
		return nil
	}
	b.conn = nil
	switch wasCancelled := !b.stopClosing(); {
	case wasCancelled && !b.isComplete:
		b.transport.discard(c, wasLeft)
	case wasCancelled || !b.isComplete: // an exchange cancels a complete answer that reports an outage
		b.transport.discard(c, hasFailed)
	case b.isLast:
		c.close()
	default:
		b.transport.giveBack(b.origin, c)
	}
	return nil
}
