// Package kvorum is the Go client of Kvorum, a replicated key-value store.
//
// A call is repeated at other nodes until it has a result or its time is over, and a write takes
// effect once. A write that fails has changed nothing, unless its error is [ErrOutcomeUnknown].
// Concurrent calls for keys of the same shard are joined into one request, and each keeps its own
// result, deadline and cancellation.
//
// [Client], [Keyspace] and [Lock] are safe for concurrent use. Keys are strings of any bytes.
package kvorum

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"
)

const maxKeyspaces = 1024

// A Client holds the connections to a cluster. Make one, and share it.
type Client struct {
	// The secrets are behind functions, because fmt can print any other kind of field.
	token     func(maxAge time.Duration) string
	newHeader func() http.Header

	timeout   time.Duration
	pool      *pool
	direct    *directTransport
	transport http.RoundTripper // direct, unless the application has replaced or wrapped it
	calls     semaphore
	// lockWaits has a place for each of those calls for single keys that has already met a lock.
	lockWaits semaphore
	joining   *joining // nil if it is disabled
	writers   writers
	turns     turns
	closed    chan struct{}
	takes     lockTakes

	// clusterKeepsTTLs is set once a node has said that all nodes take KeepTTL.
	clusterKeepsTTLs atomic.Bool

	mu        sync.Mutex
	keyspaces map[string]*Keyspace // with what they have learned about the cluster
}

// New checks the configuration and reads its files. The first call connects.
func New(config Config) (*Client, error) {
	if config.Timeout < 0 || config.Timeout > time.Minute || config.MaxCalls < 0 {
		return nil, errors.New("kvorum: Timeout must be from 0 to 1m, and MaxCalls not negative")
	}
	token, err := loadCredential(config.TokenFile, config.Token, parseToken)
	if err != nil {
		return nil, fmt.Errorf("kvorum: the token: %w", err)
	}
	header, err := commonHeader(config.Headers)
	if err != nil {
		return nil, fmt.Errorf("kvorum: %w", err)
	}
	pool, err := newPool(config.Endpoints, config.defaultScheme())
	if err != nil {
		return nil, fmt.Errorf("kvorum: %w", err)
	}
	direct := newDirectTransport(config.TLSName)
	if pool.usesTLS() {
		if direct.cas, err = loadCredential(config.CAFile, config.CA, parseCAs); err != nil {
			return nil, fmt.Errorf("kvorum: the CA: %w", err)
		}
	}
	maxCalls := cmp.Or(config.MaxCalls, 64)
	client := &Client{
		token:     token.get,
		newHeader: header.Clone,
		timeout:   cmp.Or(config.Timeout, 10*time.Second),
		pool:      pool,
		direct:    direct,
		transport: direct,
		calls:     make(semaphore, maxCalls),
		lockWaits: make(semaphore, max(maxCalls/4, 1)),
		turns:     newTurns(),
		closed:    make(chan struct{}),
	}
	if config.Transport != nil {
		client.transport = config.Transport
	}
	if config.WrapTransport != nil {
		client.transport = config.WrapTransport(client.transport)
	}
	if !config.DisableJoining {
		client.joining = newJoining(cap(client.calls))
	}
	return client, nil
}

// Keyspace sends no request. The keyspace "default" always exists.
func (c *Client) Keyspace(name string) *Keyspace {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.keyspaces == nil || len(c.keyspaces) > maxKeyspaces {
		c.keyspaces = map[string]*Keyspace{}
	}
	if c.keyspaces[name] == nil {
		c.keyspaces[name] = &Keyspace{client: c, name: url.PathEscape(name)}
	}
	return c.keyspaces[name]
}

// Close closes the connections, but not those of [Config.Transport]. Calls end after their present
// attempt, watches within seconds with [ErrClosed], and locks are lost. First it waits up to two seconds
// for cancelled calls of [Keyspace.Lock] to free what they have taken.
func (c *Client) Close() {
	c.takes.awaitCancelled()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isClosed() {
		close(c.closed)
		c.direct.close()
	}
}

func (c *Client) isClosed() bool {
	select {
	case <-c.closed:
		return true
	default:
		return false
	}
}
