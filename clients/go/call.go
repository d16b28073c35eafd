package kvorum

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"
)

// Nodes forget a writer or an idempotency key after about ten minutes, and would then apply a repeated
// write again.
const maxDoubt = 5 * time.Minute

var errTooLateToRepeat = errors.New("kvorum: it is too late to repeat the write safely")

// A call sends a request until it has a result. It follows the rules that ../cases.json has for all
// clients.
type call struct {
	request
	keyspace *Keyspace
	deadline time.Time
	key      string    // for errors, if the call has one key
	leader   *endpoint // for the first attempt
	waits    retryAfters

	// resultHeader is that of the successful answer to an operation that went alone.
	resultHeader http.Header

	// singleCalls is the number of calls of the application for single keys that this call carries.
	singleCalls int
	// isForLock marks the requests of a lock's holder, which must not wait for other calls.
	isForLock   bool
	onRateLimit rateLimitPolicy
	line        *lineWait // nil unless the call waits at a node

	maxSilence time.Duration // after it, a call that may be repeated goes to another node
	hasPlace   bool          // among Config.MaxCalls
	writer     *writer
	writerTag  string // ID.N; empty without a writer, or when a node has refused it
	pauses     backoff
	latest     *exchange
	// waitsForKey is set when a transaction has locked the key. Each attempt begins at the end of the
	// key's queue, so the next one should be long.
	waitsForKey bool
	// waitsOnlyForLocks is set when each key of the call was locked at its last attempt. Such calls take
	// only a quarter of the client's places, so that a key that stays locked can't stop all other calls.
	waitsOnlyForLocks, hasLockWait bool
	// inDoubt is set while an attempt may have been applied. Only a node's result ends that doubt.
	inDoubt          bool
	doubtSince       instant
	rateLimitedUntil time.Time
}

// A rateLimitPolicy says what a call does after a node's 429.
type rateLimitPolicy int

const (
	waitWithinTimeout rateLimitPolicy = iota
	waitBeyondTimeout                 // only the caller's context limits the wait
	failAtOnce
)

func (k *Keyspace) newCall(ctx context.Context, r request) *call {
	return &call{request: r, keyspace: k, deadline: deadlineOf(ctx, k.client.timeout)}
}

// run is for a request that succeeds or fails as a whole.
func (c *call) run(ctx context.Context) error {
	err := c.repeat(ctx, func(ctx context.Context) *Error {
		failure := c.attempt(ctx)
		c.setDoubt(failure != nil && !failure.isResult() && (c.inDoubt || c.isWrite && failure.mayHaveApplied()))
		return failure
	})
	return unknownIf(c.inDoubt, err)
}

// repeat calls a function that makes one attempt and then calls setDoubt, until the function returns nil.
// The error says why the call has given up, but not whether its outcome is unknown.
func (c *call) repeat(ctx context.Context, attempt func(context.Context) *Error) error {
	if err := c.begin(ctx); err != nil {
		return err
	}
	defer c.end()
	for {
		failure := attempt(ctx)
		if failure == nil {
			return nil
		}
		if err := c.awaitRetry(ctx, failure); err != nil {
			return err
		}
	}
}

// begin takes a place among the client's calls, and a writer if the request needs one.
func (c *call) begin(ctx context.Context) error {
	c.maxSilence = maxSilenceBefore(c.deadline)
	if err := c.takePlace(ctx); err != nil {
		return err
	}
	if err := c.keyspace.client.reasonToStop(ctx); err != nil {
		c.leavePlace()
		return err
	}
	if !c.isRepeatable() && !c.takesNoWriter && c.keyspace.takesWriters() {
		c.writer = c.keyspace.client.writers.borrow()
		c.writerTag = c.writer.next()
	}
	return nil
}

func (c *call) end() {
	if c.writer != nil {
		c.keyspace.client.writers.giveBack(c.writer)
	}
	c.leavePlace()
	if c.hasLockWait {
		c.keyspace.client.lockWaits.release()
	}
}

// maxSilenceBefore leaves the time to try three nodes.
func maxSilenceBefore(deadline time.Time) time.Duration {
	return min(max(time.Until(deadline)/3, 500*time.Millisecond), 4*time.Second)
}

func (c *call) takePlace(ctx context.Context) error {
	if c.hasPlace || c.isForLock || c.line != nil || c.openStream != nil {
		return nil
	}
	if c.waitsOnlyForLocks && !c.hasLockWait {
		if err := c.keyspace.client.lockWaits.acquire(ctx, maxQueueTime(c.deadline)); err != nil {
			return err
		}
		c.hasLockWait = true
	}
	places := c.keyspace.client.calls
	if err := places.acquire(ctx, maxQueueTime(c.deadline)); err != nil {
		return fmt.Errorf("kvorum: waiting behind %d other calls: %w", cap(places), err)
	}
	c.hasPlace = true
	return nil
}

func (c *call) leavePlace() {
	if c.hasPlace {
		c.keyspace.client.calls.release()
		c.hasPlace = false
	}
}

func (c *call) isRepeatable() bool { return !c.isWrite || c.isIdempotent || c.writerTag != "" }

// attempt returns nil for a success.
func (c *call) attempt(ctx context.Context) *Error {
	client := c.keyspace.client
	isFirst := c.latest == nil
	if isFirst {
		c.latest = c.newExchange(client.pool.choose(c.leader, nil, c.waits))
	} else {
		c.latest = c.newExchange(client.pool.choose(nil, c.latest.endpoint, c.waits))
	}
	if c.line != nil {
		ctx = c.line.prepare(ctx, c.latest, isFirst)
	}
	failure := c.latest.run(ctx)
	if c.latest.waitsInLine {
		c.deadline = c.deadline.Add(min(time.Since(c.latest.began), c.line.duration))
	}
	if client.joining != nil {
		client.joining.batchSize.learn(time.Now(), c.singleCalls, failure)
	}
	if failure == nil {
		if c.writer != nil && c.writerTag == "" {
			c.keyspace.noteWriterRefused()
		}
		return nil
	}
	if c.key != "" {
		failure.Key = c.key
	}
	if failure.retryAfter > 0 {
		if c.waits == nil {
			c.waits = retryAfters{}
		}
		c.waits[c.latest.endpoint] = time.Now().Add(failure.retryAfter)
	}
	return failure
}

// newExchange tells the node to give up shortly before the client would, so that its answer arrives.
func (c *call) newExchange(e *endpoint) *exchange {
	client, left := c.keyspace.client, time.Until(c.deadline)
	x := &exchange{client: client, endpoint: e, request: c.request, token: client.token(reloadInterval), deadline: c.deadline}
	x.maxSilence = min(c.maxSilence, left)
	if c.waitsForKey {
		x.maxSilence = min(client.timeout, left)
	}
	x.maxConnecting = x.maxSilence
	nodeTimeout := x.maxSilence - min(time.Second, x.maxSilence/4)
	if !c.isRepeatable() {
		x.maxSilence, nodeTimeout = min(client.timeout, left), max(nodeTimeout, min(client.timeout, left)/2)
	}
	x.request.query = slices.Clip(x.request.query)
	if c.writerTag != "" {
		x.request.query = append(x.request.query, "writer="+c.writerTag)
	}
	if c.openStream == nil {
		x.nodeTimeout = max(nodeTimeout, time.Millisecond)
		x.request.query = append(x.request.query, "timeout="+millis(x.nodeTimeout))
	}
	return x
}

func (c *call) setDoubt(inDoubt bool) {
	if inDoubt && !c.inDoubt {
		c.doubtSince = instantOf(c.latest.began)
	}
	c.inDoubt = inDoubt
}

// awaitRetry returns nil when it is time for the next attempt, or else the error that ends the call.
func (c *call) awaitRetry(ctx context.Context, failure *Error) error {
	var pause time.Duration
	switch {
	case c.writerTag != "" && !c.inDoubt && failure.mayBeDueToWriter():
		c.writerTag = ""
	case failure.Status == http.StatusUnauthorized && c.keyspace.client.token(0) != c.latest.token:
	case failure.Status == http.StatusTooManyRequests && c.onRateLimit == failAtOnce:
		return failure
	case failure.isTransient() && (c.isRepeatable() || !c.inDoubt):
		pause = c.pauses.next()
	default:
		return failure
	}
	if failure.Type == "in-transaction" && !c.isForLock {
		c.waitsForKey = true
		c.waitsOnlyForLocks = c.waitsOnlyForLocks || c.key != ""
	}
	if failure.Type == "rate-limited" && c.onRateLimit == waitBeyondTimeout {
		c.extendDeadline(ctx, time.Now().Add(max(pause, failure.retryAfter)))
	}
	if stop := c.wait(ctx, pause); stop != nil {
		return &stoppedError{stop, failure}
	}
	return nil
}

// extendDeadline keeps a wait for a rate limit from counting against the client's timeout. Waits for
// several nodes overlap, and count once.
func (c *call) extendDeadline(ctx context.Context, limitedUntil time.Time) {
	if from := later(c.latest.began, c.rateLimitedUntil); limitedUntil.After(from) {
		c.deadline = limitedBy(ctx, c.deadline.Add(limitedUntil.Sub(from)))
		c.rateLimitedUntil = limitedUntil
	}
}

// wait lasts for the pause at least, and until an endpoint is free.
func (c *call) wait(ctx context.Context, pause time.Duration) error {
	client := c.keyspace.client
	pause = max(pause, client.pool.firstFreeIn(c.waits))
	if c.isTooLateToRepeat(time.Now().Add(pause)) {
		return errTooLateToRepeat
	}
	if time.Now().Before(c.rateLimitedUntil) || c.waitsOnlyForLocks && !c.hasLockWait {
		c.leavePlace() // the wait may be long, and other calls would fail behind it
	}
	if err := client.sleepBefore(ctx, c.deadline, pause); err != nil {
		return err
	}
	if err := c.takePlace(ctx); err != nil {
		return err
	}
	if c.isTooLateToRepeat(time.Now()) {
		return errTooLateToRepeat
	}
	return nil
}

func (c *call) isTooLateToRepeat(at time.Time) bool {
	return c.inDoubt && c.doubtSince.until(at) > maxDoubt
}
