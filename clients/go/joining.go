package kvorum

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// Encoding a larger value as JSON costs more than a request of its own.
	maxJoinedValueBytes = 8 << 10
	// The client gives up a longer answer to joined reads, which then go alone. The shard's reads are not
	// joined again for some time. Otherwise small values would wait behind hundreds of megabytes.
	maxJoinedAnswerBytes = 4 << 20
	pauseAfterLongAnswer = 10 * time.Second
	// A call with less time than this doesn't wait for others.
	minJoinedTime = 100 * time.Millisecond
	// The lanes of a client hold at most so many calls. A call that waits has no copy of its value.
	maxJoinedCalls = 16384
)

// joining has the limits that all lanes of a client share.
type joining struct {
	// room has a place for each call that waits in a lane, or for its batch.
	room semaphore
	// extraRequests has a place for each request of a lane beyond its first. There are only half as many
	// as Config.MaxCalls, so that a slow shard leaves the other half to other shards.
	extraRequests semaphore
	batchSize     batchSize
}

func newJoining(maxCalls int) *joining {
	return &joining{room: make(semaphore, maxJoinedCalls), extraRequests: make(semaphore, maxCalls/2)}
}

// isJoinable reports whether a line of a batch does the same as the operation's own request.
func (op Op) isJoinable() bool {
	for i := range op.options {
		if op.isOverridden(i) {
			return false
		}
	}
	return len(op.value) <= maxJoinedValueBytes && op.checkAsLine() == nil
}

// join carries out an operation through the lane of its shard, alone or in a batch.
func (k *Keyspace) join(ctx context.Context, op Op, shard *shard, deadline time.Time) (Entry, error) {
	lane := shard.laneOf(op)
	result := joinResult{goesAlone: true, ticket: lane.beginIfFree()}
	if result.ticket == noTicket {
		result = lane.await(&joinedCall{ctx: ctx, op: op, leader: shard.leader, deadline: deadline})
	}
	if !result.goesAlone {
		return result.entry, result.err
	}
	var entry Entry
	if result.ticket != noTicket {
		defer func() { lane.end(result.ticket, len(entry.Value)) }()
	}
	entry, err := k.sendAlone(ctx, op, &call{leader: shard.leader, deadline: deadline})
	return entry, err
}

// A joinedCall is a call of the application that waits in a lane, or for the answer to its batch.
type joinedCall struct {
	ctx      context.Context
	op       Op // only the lane reads the value and the options, under its mutex and before the call ends
	leader   *endpoint
	deadline time.Time
	ended    chan struct{} // closed after another goroutine has ended the call

	// The lane's mutex guards the rest.
	batch          *joinedBatch // nil while the call waits in the lane
	line           *line
	mayHaveApplied bool
	lastFailure    *Error
	hasEnded       bool
	result         joinResult
}

// A joinResult has the result of a call, or tells the caller to send the call itself.
type joinResult struct {
	entry Entry
	err   error

	goesAlone bool
	ticket    ticket // if the lane counts that request as one of its own
}

// errorAfter returns the error of a call that ends without a result.
func (c *joinedCall) errorAfter(stop error) error {
	if c.lastFailure != nil {
		stop = &stoppedError{stop, c.lastFailure}
	} else if c.batch == nil {
		stop = fmt.Errorf("kvorum: waiting behind other calls for the same shard: %w", stop)
	}
	return unknownIf(c.mayHaveApplied, stop)
}

// A batchSize is the number of calls that may be joined into one request.
//
// A node admits a batch of any size while the user's rate limit has anything left, and then refuses all
// requests until the excess is paid off. At 10 requests a second, a batch of 200 calls would make all
// calls fail for 20 s. So a batch has at most a quarter of the calls that nodes have admitted within one
// second, and each 429 starts that count again.
type batchSize struct {
	proven atomic.Int64

	mu       sync.Mutex
	since    time.Time
	admitted int
}

func (s *batchSize) get() int { return min(max(int(s.proven.Load()), 1), maxPartLines) }

// learn takes the end of an attempt that has carried so many calls. The failure is nil for a success.
func (s *batchSize) learn(now time.Time, calls int, failure *Error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case failure == nil || failure.isResult():
		if now.Sub(s.since) > time.Second {
			s.since, s.admitted = now, 0
		}
		s.admitted += calls
		s.proven.Store(max(s.proven.Load(), int64(s.admitted/4)))
	case failure.Status == http.StatusTooManyRequests:
		s.admitted = 0
		s.proven.Store(0)
	}
}
