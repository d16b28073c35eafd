package kvorum

import (
	"net/url"
	"sync"
	"time"
)

const (
	// An endpoint counts as silent when attempts have waited this long for it since its last answer.
	silentAfter = time.Second

	avoidSilent   = 30 * time.Second
	avoidRefusing = time.Second
)

// An endpoint is a node or a load balancer, with what the client knows about its health.
type endpoint struct {
	url *url.URL

	mu       sync.Mutex
	attempts int // under way
	// The time that attempts have waited since the last answer is waited, plus the time since
	// waitingSince while attempts are under way. Overlapping waits count once.
	waited       time.Duration
	waitingSince time.Time
	failedAt     time.Time
	avoidFor     time.Duration // 0 unless the last attempt that tells anything has failed
}

func (e *endpoint) beginAttempt(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.attempts == 0 {
		e.waitingSince = now
	}
	e.attempts++
	if e.avoidFor > 0 {
		e.failedAt = now // other calls go on avoiding it while this one finds out whether it is back
	}
}

func (e *endpoint) endAttempt(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.waited, e.waitingSince = e.silence(now), now
	e.attempts--
}

// heardAt notes that an answer, or a part of one, has arrived.
func (e *endpoint) heardAt(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.waited, e.waitingSince = 0, now
}

func (e *endpoint) isSilent(now time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.silence(now) >= silentAfter
}

// avoid makes calls prefer other endpoints for a time. A time of 0 ends that.
func (e *endpoint) avoid(now time.Time, duration time.Duration) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.failedAt, e.avoidFor = now, duration
}

// state returns for how much longer the endpoint is avoided, and the number of attempts under way.
func (e *endpoint) state(now time.Time) (avoidedFor time.Duration, attempts int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.attempts > 0 && e.silence(now) >= silentAfter:
		avoidedFor = avoidSilent
	case e.avoidFor > 0:
		avoidedFor = max(0, e.avoidFor-now.Sub(e.failedAt))
	}
	return avoidedFor, e.attempts
}

// silence needs the mutex.
func (e *endpoint) silence(now time.Time) time.Duration {
	if e.attempts == 0 {
		return e.waited
	}
	return e.waited + now.Sub(e.waitingSince)
}
