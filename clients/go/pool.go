package kvorum

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// A pool chooses the endpoint for each attempt.
type pool struct {
	endpoints []*endpoint
	turn      atomic.Uint64 // lets equally good endpoints take turns
}

// retryAfters has the times until which endpoints have asked a caller to wait.
type retryAfters map[*endpoint]time.Time

// newPool gives the scheme to the endpoints that are written without one.
func newPool(texts []string, scheme string) (*pool, error) {
	if len(texts) == 0 {
		texts = []string{"http://127.0.0.1:8081", "http://127.0.0.1:8082", "http://127.0.0.1:8083"}
	}
	p := &pool{}
	p.turn.Store(uint64(rand.IntN(len(texts))))
	for i, text := range texts {
		if !strings.Contains(text, "://") {
			text = scheme + "://" + text
		}
		u, err := url.Parse(strings.TrimRight(text, "/"))
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || strings.ContainsAny(text, "@?#") {
			return nil, fmt.Errorf("endpoint %d is no URL like https://kv.example.org:8443", i+1)
		}
		p.endpoints = append(p.endpoints, &endpoint{url: u})
	}
	return p, nil
}

func (p *pool) usesTLS() bool {
	return slices.ContainsFunc(p.endpoints, func(e *endpoint) bool { return e.url.Scheme == "https" })
}

// choose returns the best endpoint for an attempt. The leader of the key's shard, and the endpoint of
// the call's previous attempt, may be nil.
func (p *pool) choose(leader, previous *endpoint, waits retryAfters) *endpoint {
	now, turn := time.Now(), p.turn.Add(1)
	var best candidate
	for i := range uint64(len(p.endpoints)) {
		next := candidate{endpoint: p.endpoints[(turn+i)%uint64(len(p.endpoints))]}
		next.freeIn = waits.left(next.endpoint, now)
		next.avoidedFor, next.attempts = next.endpoint.state(now)
		switch next.endpoint {
		case previous:
			next.rank = 1
		case leader:
			next.rank = -1
		}
		if i == 0 || next.isBetterThan(best) {
			best = next
		}
	}
	return best.endpoint
}

// firstFreeIn returns the time until the first endpoint takes a request again.
func (p *pool) firstFreeIn(waits retryAfters) time.Duration {
	now := time.Now()
	shortest := waits.left(p.endpoints[0], now)
	for _, e := range p.endpoints[1:] {
		shortest = min(shortest, waits.left(e, now))
	}
	return shortest
}

func (r retryAfters) left(e *endpoint, now time.Time) time.Duration {
	if until := r[e]; until.After(now) {
		return until.Sub(now)
	}
	return 0
}

// A candidate has the properties that decide between endpoints, the most important one first. Lower
// values are better.
type candidate struct {
	endpoint   *endpoint
	freeIn     time.Duration
	avoidedFor time.Duration
	rank       int // the leader comes first, and the endpoint that the call has just tried last
	attempts   int
}

func (c candidate) isBetterThan(other candidate) bool {
	return cmp.Or(
		cmp.Compare(c.freeIn, other.freeIn),
		cmp.Compare(c.avoidedFor, other.avoidedFor),
		cmp.Compare(c.rank, other.rank),
		cmp.Compare(c.attempts, other.attempts),
	) < 0
}
