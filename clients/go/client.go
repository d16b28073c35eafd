// Package kvorum is the Go client of Kvorum, a replicated key-value store.
//
// A call is repeated at other nodes until it has a result or its time is over, and a write takes
// effect once. A write that fails has changed nothing, unless its error is [ErrOutcomeUnknown].
//
// [Client], [Keyspace] and [Lock] are safe for concurrent use. Keys are strings of any bytes.
package kvorum

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"
)

const maxKeyspaces = 1024

// Config says where a cluster is and how to sign in. Its zero value reaches "kv local".
type Config struct {
	// Endpoints are the URLs of nodes or load balancers.
	Endpoints []string
	// Token is a user's token. TokenFile takes precedence, and may be replaced at any time.
	Token, TokenFile string
	// CA has the cluster's CAs as PEM. CAFile takes precedence, and may be replaced at any time.
	// Without both, the system's CAs apply.
	CA, CAFile string
	// TLSName is the name that a node's certificate must have, in place of the endpoint's host.
	TLSName string
	// Timeout limits a call with all its attempts, unless its context ends sooner. It is 10 s by
	// default, and at most a minute.
	Timeout time.Duration
	// MaxCalls is the number of calls under way, 64 by default; further ones wait. Watches and locks
	// don't count.
	MaxCalls int
}

// ConfigFromEnv reads KVORUM_ENDPOINTS, KVORUM_TOKEN, KVORUM_TOKEN_FILE, KVORUM_CA_PEM, KVORUM_CA and
// KVORUM_TLS_NAME. The Secret of a KVUser has all that a pod needs of them.
func ConfigFromEnv() Config {
	get := func(name string) string { return strings.TrimSpace(os.Getenv("KVORUM_" + name)) }
	config := Config{
		Endpoints: strings.Fields(strings.ReplaceAll(get("ENDPOINTS"), ",", " ")),
		TokenFile: get("TOKEN_FILE"),
		CA:        get("CA_PEM"),
		CAFile:    get("CA"),
		TLSName:   get("TLS_NAME"),
	}
	// Generated clients need some text in this variable even for a cluster without authentication.
	if token := get("TOKEN"); strings.Contains(token, tokenPrefix) {
		config.Token = token
	}
	return config
}

// A Client holds the connections to a cluster. Make one, and share it.
type Client struct {
	timeout time.Duration
	token   *credential[string]
	pool    *pool
	calls   semaphore
	writers writers
	turns   turns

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
	pool, err := newPool(config)
	if err != nil {
		return nil, fmt.Errorf("kvorum: %w", err)
	}
	return &Client{
		timeout: cmp.Or(config.Timeout, 10*time.Second),
		token:   token,
		pool:    pool,
		calls:   make(semaphore, cmp.Or(config.MaxCalls, 64)),
		turns:   newTurns(),
	}, nil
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

// Close closes the connections. Calls end after their present attempt, watches within seconds with
// [ErrClosed], and locks are lost at their next renewal.
func (c *Client) Close() {
	c.pool.close()
}
