package kvorum

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/rand/v2"
	"net"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	avoidSilent   = 30 * time.Second
	avoidRefusing = time.Second
)

type endpoint struct {
	url      *url.URL
	attempts atomic.Int32 // under way

	// The pool's mutex guards these.
	idle     []*conn
	failedAt time.Time
	avoidFor time.Duration
}

// A pool chooses endpoints, and keeps their idle connections.
type pool struct {
	endpoints []*endpoint
	cas       *credential[*x509.CertPool]
	tlsName   string
	closed    atomic.Bool

	mu   sync.Mutex
	next int
}

func newPool(config Config) (*pool, error) {
	texts := config.Endpoints
	if len(texts) == 0 {
		texts = []string{"127.0.0.1:8081", "127.0.0.1:8082", "127.0.0.1:8083"}
	}
	p := &pool{tlsName: config.TLSName, next: rand.IntN(len(texts))}
	for i, text := range texts {
		if !strings.Contains(text, "://") {
			text = "http://" + text
		}
		u, err := url.Parse(strings.TrimRight(text, "/"))
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || strings.ContainsAny(text, "@?#") {
			return nil, fmt.Errorf("endpoint %d is no URL like https://kv.example.org:8443", i+1)
		}
		if u.Scheme == "https" && p.cas == nil {
			if p.cas, err = loadCredential(config.CAFile, config.CA, parseCAs); err != nil {
				return nil, fmt.Errorf("the CA: %w", err)
			}
		}
		p.endpoints = append(p.endpoints, &endpoint{url: u})
	}
	return p, nil
}

// choose takes the leader, or else the endpoint with the fewest attempts. If all have failed lately, it
// takes the one that failed first.
func (p *pool) choose(leader *endpoint) *endpoint {
	p.mu.Lock()
	defer p.mu.Unlock()
	best := leader
	if best == nil || !best.avoidedSince().IsZero() {
		p.next = (p.next + 1) % len(p.endpoints)
		best = p.endpoints[p.next]
		for _, e := range p.endpoints {
			if cmp.Or(e.avoidedSince().Compare(best.avoidedSince()), cmp.Compare(e.attempts.Load(), best.attempts.Load())) < 0 {
				best = e
			}
		}
	}
	if best.avoidFor > 0 {
		best.failedAt = time.Now() // one call finds out whether it is back
	}
	return best
}

func (e *endpoint) avoidedSince() time.Time {
	if e.avoidFor > 0 && time.Since(e.failedAt) < e.avoidFor {
		return e.failedAt
	}
	return time.Time{}
}

// report notes how an attempt has ended; failure is nil for a success.
func (p *pool) report(e *endpoint, began time.Time, failure *Error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if failure == nil || !failure.isTransient() {
		e.avoidFor = 0
		return
	}
	e.failedAt, e.avoidFor = time.Now(), avoidRefusing
	if failure.Status == 0 {
		e.avoidFor = avoidSilent
	}
	if failure.isOutage() {
		e.closeIdle(began) // behind a Service, those that have answered since lead to other nodes
	}
}

func (p *pool) borrow(ctx context.Context, e *endpoint, timeout time.Duration) (*conn, error) {
	for c := p.takeIdle(e); c != nil; c = p.takeIdle(e) {
		if c.isUsable() {
			return c, nil
		}
		c.close()
	}
	if p.closed.Load() {
		return nil, ErrClosed
	}
	var config *tls.Config
	port := "80"
	if e.url.Scheme == "https" {
		port = "443"
		config = &tls.Config{RootCAs: p.cas.get(0), ServerName: cmp.Or(p.tlsName, e.url.Hostname())}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return dial(ctx, net.JoinHostPort(e.url.Hostname(), cmp.Or(e.url.Port(), port)), config)
}

func (p *pool) takeIdle(e *endpoint) (c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(e.idle) - 1; last >= 0 {
		c, e.idle = e.idle[last], e.idle[:last]
	}
	return c
}

func (p *pool) giveBack(e *endpoint, c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c.usedAt, e.idle = time.Now(), append(e.idle, c)
	if p.closed.Load() {
		e.closeIdle(c.usedAt)
	}
	e.closeIdle(c.usedAt.Add(-maxIdle))
}

func (p *pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed.Store(true)
	for _, e := range p.endpoints {
		e.closeIdle(time.Now())
	}
}

func (e *endpoint) closeIdle(usedUntil time.Time) {
	for len(e.idle) > 0 && !e.idle[0].usedAt.After(usedUntil) {
		e.idle[0].close()
		e.idle = e.idle[1:]
	}
}
