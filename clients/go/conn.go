package kvorum

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"time"
)

const (
	maxIdle = 30 * time.Second // a NAT may forget a connection without a word
	maxAge  = 5 * time.Minute  // so that new nodes behind a Service get load

	connBufferBytes = 16 << 10
)

// A conn is an HTTP/1.1 connection of a [directTransport].
type conn struct {
	address          string   // the IP address with the port
	tcp, socket      net.Conn // they differ with TLS
	in               *bufio.Reader
	out              *bufio.Writer
	openedAt, usedAt time.Time
}

func newConn(address string, tcp, socket net.Conn) *conn {
	return &conn{
		address: address,
		tcp:     tcp,
		socket:  socket,
		in:      bufio.NewReaderSize(socket, connBufferBytes),
		// The struct hides the socket's ReadFrom, which would allocate a buffer for each large body.
		out:      bufio.NewWriterSize(struct{ io.Writer }{socket}, connBufferBytes),
		openedAt: time.Now(),
	}
}

// roundTrip leaves the body of the response unread.
func (c *conn) roundTrip(request *http.Request) (*http.Response, error) {
	writeErr := request.Write(c.out)
	if writeErr == nil {
		writeErr = c.out.Flush()
	}
	// A server may refuse a request, and close the connection before it has read the body. So there
	// may be a response even if the write has failed.
	for {
		response, err := http.ReadResponse(c.in, request)
		if err != nil {
			return nil, err
		}
		if response.StatusCode >= http.StatusOK {
			response.Close = response.Close || writeErr != nil
			return response, nil
		}
	}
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
	if c.tcp.SetReadDeadline(time.Now().Add(time.Millisecond)) != nil {
		return false
	}
	_, err := c.in.Peek(1)
	return errors.Is(err, os.ErrDeadlineExceeded) && c.tcp.SetReadDeadline(time.Time{}) == nil
}

// close never blocks, and ends a read or write on another goroutine.
func (c *conn) close() {
	c.tcp.Close()
}
