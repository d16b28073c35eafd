package kvorum

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"os"
	"slices"
	"time"
)

const (
	maxIdle = 30 * time.Second // a NAT may forget a connection without a word
	maxAge  = 5 * time.Minute  // so that new nodes behind a Service get load
)

// A conn is an HTTP/1.1 connection that runs on its caller's goroutine. [http.Transport] hands each
// request to two further ones, which costs about as much as the node's own work.
type conn struct {
	tcp, socket      net.Conn // they differ with TLS
	in               *bufio.Reader
	out              *bufio.Writer
	openedAt, usedAt time.Time

	maxSilence time.Duration
	deadline   time.Time // zero for a watch
}

func dial(ctx context.Context, address string, config *tls.Config) (*conn, error) {
	tcp, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	c := &conn{tcp: tcp, socket: tcp, openedAt: time.Now()}
	c.in, c.out = bufio.NewReader(c), bufio.NewWriter(c)
	if config != nil {
		secure := tls.Client(tcp, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			c.close()
			return nil, err
		}
		c.socket = secure
	}
	return c, nil
}

// roundTrip leaves the body of the response unread.
func (c *conn) roundTrip(body []byte, head ...string) (*http.Response, error) {
	for _, part := range head {
		c.out.WriteString(part) // Flush reports an error
	}
	for part := range slices.Chunk(body, 64<<10) { // each has maxSilence
		c.out.Write(part)
	}
	err := c.out.Flush()
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, err
	}
	// A server may refuse a request, and close the connection before it has read the body.
	response, readErr := http.ReadResponse(c.in, nil)
	for readErr == nil && response.StatusCode < 200 {
		response, readErr = http.ReadResponse(c.in, nil)
	}
	if readErr == nil && err != nil {
		response.Close = true
	}
	return response, readErr
}

func (c *conn) Read(p []byte) (int, error) {
	if err := c.tcp.SetReadDeadline(c.nextDeadline()); err != nil {
		return 0, err
	}
	return c.socket.Read(p)
}

func (c *conn) Write(p []byte) (int, error) {
	if err := c.tcp.SetWriteDeadline(c.nextDeadline()); err != nil {
		return 0, err
	}
	return c.socket.Write(p)
}

func (c *conn) nextDeadline() time.Time {
	next := time.Now().Add(c.maxSilence)
	if !c.deadline.IsZero() && c.deadline.Before(next) {
		return c.deadline
	}
	return next
}

// isUsable finds a connection that the server has closed, on which a write would be in doubt.
func (c *conn) isUsable() bool {
	idle := time.Since(c.usedAt)
	if idle > maxIdle || c.usedAt.Sub(c.openedAt) > maxAge || c.in.Buffered() > 0 {
		return false
	}
	if idle < 500*time.Millisecond {
		return true
	}
	c.maxSilence, c.deadline = time.Millisecond, time.Time{}
	_, err := c.in.Peek(1)
	return errors.Is(err, os.ErrDeadlineExceeded)
}

// close never blocks, and ends a read or write on another goroutine.
func (c *conn) close() {
	c.tcp.Close()
}
