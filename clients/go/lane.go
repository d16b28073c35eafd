package kvorum

import (
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// Calls wait this long for the lane's latest request. The time doubles with each further request
	// that begins before any ends.
	lanePatience     = 10 * time.Millisecond
	maxLaneDoublings = 7
)

// A lane gathers the calls that may share a batch while its latest request is under way. Each shard has
// a lane for reads and one for writes: a node answers a batch in order, so a slow line holds up the
// lines behind it.
type lane struct {
	keyspace *Keyspace

	mu       sync.Mutex
	waiting  []*joinedCall
	underWay int
	// begunInSilence counts the requests that have begun since one last ended.
	begunInSilence int
	issued         ticket
	latest         ticket // noTicket when the latest request has ended
	// isUrgent is set when the waiting calls should not wait for the latest request any longer.
	isUrgent bool
	patience *time.Timer // nil unless it runs
	// valueBytes is the mean size of the values that the last request has returned.
	valueBytes int
	// Each call gets a request of its own until then.
	pausedUntil time.Time
}

// A ticket identifies a request of a lane.
type ticket uint64

const noTicket ticket = 0

// beginIfFree returns a ticket if a new call has nothing to wait for.
func (l *lane) beginIfFree() ticket {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.latest != noTicket || len(l.waiting) > 0 {
		return noTicket
	}
	return l.begin()
}

// begin returns noTicket if the client has no room for a further request of this lane.
func (l *lane) begin() ticket {
	if l.underWay > 0 && !l.keyspace.client.joining.extraRequests.tryAcquire() {
		return noTicket
	}
	l.underWay++
	l.begunInSilence++
	l.issued++
	l.latest = l.issued
	return l.latest
}

// end notes that a request has ended, and lets the next one leave.
func (l *lane) end(ended ticket, valueBytes int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.underWay--; l.underWay > 0 {
		l.keyspace.client.joining.extraRequests.release()
	}
	if l.latest == ended {
		l.latest = noTicket
	}
	l.begunInSilence, l.valueBytes = 0, valueBytes
	l.dispatch()
}

func (l *lane) pauseJoining() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pausedUntil = time.Now().Add(pauseAfterLongAnswer)
}

// await returns when the call has ended, or should be sent alone.
func (l *lane) await(c *joinedCall) joinResult {
	room := l.keyspace.client.joining.room
	if !room.tryAcquire() {
		if !l.hasBacklog() { // other shards have filled the room
			return joinResult{goesAlone: true}
		}
		if err := room.acquire(c.ctx, maxQueueTime(c.deadline)); err != nil {
			return joinResult{err: c.errorAfter(err)}
		}
	}
	defer room.release()
	c.ended = make(chan struct{})
	l.add(c)

	timer := time.NewTimer(maxQueueTime(c.deadline))
	defer timer.Stop()
	for {
		select {
		case <-c.ended:
			return c.result
		case <-c.ctx.Done():
			return l.withdraw(c, c.ctx.Err())
		case <-timer.C:
			left := time.Until(c.deadline)
			if left <= 0 || !l.hasTaken(c) {
				return l.withdraw(c, context.DeadlineExceeded)
			}
			timer.Reset(left)
		}
	}
}

func (l *lane) hasBacklog() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.waiting) >= maxPartLines
}

func (l *lane) hasTaken(c *joinedCall) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return c.batch != nil
}

func (l *lane) add(c *joinedCall) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = append(l.waiting, c)
	l.dispatch()
}

// withdraw ends a call whose caller stops waiting, unless the call has just ended. No later attempt has
// the call's line.
func (l *lane) withdraw(c *joinedCall, stop error) joinResult {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.hasEnded {
		return c.result
	}
	result := joinResult{err: c.errorAfter(stop)}
	if c.batch != nil {
		c.batch.finish(c, result)
	} else {
		at := slices.Index(l.waiting, c)
		l.waiting = slices.Delete(l.waiting, at, at+1)
	}
	return result
}

// dispatch starts the requests that are due. It and the methods below need the mutex.
func (l *lane) dispatch() {
	for len(l.waiting) > 0 {
		size := l.batchSize()
		next := noTicket
		if l.latest == noTicket || l.isUrgent || len(l.waiting) >= size {
			next = l.begin()
		}
		if next == noTicket {
			l.startPatience()
			return
		}
		l.stopPatience()
		if calls := l.take(size); len(calls) > 1 {
			go newJoinedBatch(l, calls, next).send()
		} else {
			calls[0].hasEnded, calls[0].result = true, joinResult{goesAlone: true, ticket: next}
			close(calls[0].ended)
		}
	}
}

// batchSize keeps the answers small if the shard has large values.
func (l *lane) batchSize() int {
	if l.valueBytes > maxJoinedValueBytes || time.Now().Before(l.pausedUntil) {
		return 1
	}
	return l.keyspace.client.joining.batchSize.get()
}

// take removes the calls of the next request from the first calls that wait. A batch with a writer has
// each key once, so further writes of a key keep their places.
func (l *lane) take(size int) []*joinedCall {
	candidates := l.waiting[:min(size, len(l.waiting))]
	taken := make([]*joinedCall, 0, len(candidates))
	var passedOver []*joinedCall
	written, bytes := map[string]bool{}, 0
	for _, c := range candidates {
		if written[c.op.key] || bytes >= maxPartBytes {
			passedOver = append(passedOver, c)
			continue
		}
		if c.op.isWrite() {
			written[c.op.key] = true
		}
		taken, bytes = append(taken, c), bytes+len(c.op.key)+len(c.op.value)
	}
	l.waiting = slices.Replace(l.waiting, 0, len(candidates), passedOver...)
	l.isUrgent = len(passedOver) >= len(taken) // one after the other, the writes of a busy key would be slow
	return taken
}

func (l *lane) startPatience() {
	if l.patience != nil {
		return
	}
	l.patience = time.AfterFunc(lanePatience<<min(max(l.begunInSilence-1, 0), maxLaneDoublings), func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.stopPatience()
		l.isUrgent = len(l.waiting) > 0
		l.dispatch()
	})
}

func (l *lane) stopPatience() {
	if l.patience != nil {
		l.patience.Stop()
		l.patience = nil
	}
}
