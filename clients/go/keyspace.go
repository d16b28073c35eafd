package kvorum

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"
)

// A Keyspace reads and writes keys.
type Keyspace struct {
	client           *Client
	name             string // escaped for a path
	routes           routes
	writersRefusedAt atomic.Pointer[time.Time]
}

// An ETag is the version of a key. Each write but a touch raises it. It is 0 where a proxy has
// removed it.
type ETag uint64

// An Entry is a key with its value.
type Entry struct {
	Key   string
	Value []byte
	ETag  ETag
	TTL   time.Duration // the time that is left; 0 if the key doesn't expire, and in a watch
}

// Int reads the value as a counter.
func (e Entry) Int() (int64, error) { return strconv.ParseInt(string(e.Value), 10, 64) }

// Get fails with [ErrNotFound] if there is no such key. It takes [Lease], [Stale], [MaxStaleness],
// [R], [IfMatch], [IfChanged] and [Wait].
func (k *Keyspace) Get(ctx context.Context, key string, options ...Option) (Entry, error) {
	return k.do(ctx, Op{"get", key, nil, options})
}

// GetAndTouch reads a key and gives it a new TTL, in one request. The entry has the new TTL. It fails
// with [ErrNotFound] if there is no such key.
func (k *Keyspace) GetAndTouch(ctx context.Context, key string, ttl time.Duration) (Entry, error) {
	results, err := k.atomic(ctx, []Op{OpGet(key), OpTouch(key, ttl)}, nil)
	if errors.Is(err, ErrConditionFailed) { // a touch fails its batch in this way if the key is missing
		endpoint := lastAttempt(err).Endpoint
		return Entry{}, &Error{Endpoint: endpoint, Status: http.StatusNotFound, Type: "key-not-found", Detail: "there is no such key", Key: key}
	} else if isTooLarge(err) && !errors.Is(err, ErrOutcomeUnknown) { // the value counts twice against the limit of an atomic batch
		if err := k.Touch(ctx, key, ttl); err != nil {
			return Entry{}, err
		}
		return k.Get(ctx, key)
	} else if err != nil {
		return Entry{}, err
	} else if results[0].Err != nil { // a repeat has found the key gone
		return Entry{}, results[0].Err
	}
	entry := results[0].Entry
	if entry.TTL = ttl; ttl == NoTTL {
		entry.TTL = 0
	}
	return entry, nil
}

// Put sets a key, and removes its earlier TTL unless it has [KeepTTL]. It also takes [TTL], [W],
// [Wait] and a condition such as [IfMatch].
func (k *Keyspace) Put(ctx context.Context, key string, value []byte, options ...Option) (ETag, error) {
	entry, err := k.do(ctx, OpPut(key, value, options...))
	return entry.ETag, err
}

// Delete fails with [ErrNotFound] if there is no such key. It takes a condition.
func (k *Keyspace) Delete(ctx context.Context, key string, options ...Option) error {
	_, err := k.do(ctx, OpDelete(key, options...))
	return err
}

// Touch gives a key a new TTL, and keeps its ETag. It fails with [ErrNotFound] if there is no such
// key, and takes a condition.
func (k *Keyspace) Touch(ctx context.Context, key string, ttl time.Duration, options ...Option) error {
	_, err := k.do(ctx, OpTouch(key, ttl, options...))
	return err
}

// Add adds to a counter, and returns the sum. A missing key counts as 0. It takes [Min], [Max], [TTL],
// [TTLIfNone] and a condition.
func (k *Keyspace) Add(ctx context.Context, key string, amount int64, options ...Option) (int64, error) {
	entry, err := k.do(ctx, OpAdd(key, amount, options...))
	if err != nil {
		return 0, err
	}
	return entry.Int()
}

func (k *Keyspace) do(ctx context.Context, op Op) (Entry, error) {
	if slices.Contains(op.options, Stale()) || slices.ContainsFunc(op.options, Option.isWait) {
		return waitFor(ctx, k, op, func(op Op, c *call) (Entry, error) { return k.sendAlone(ctx, op, c) })
	}
	deadline := deadlineOf(ctx, k.client.timeout)
	shard := k.shardOf(op.key)
	if k.client.joining != nil && shard != unknownShard && op.isJoinable() && time.Until(deadline) >= minJoinedTime && explainOf(ctx) == nil {
		return k.join(ctx, op, shard, deadline)
	}
	return k.sendAlone(ctx, op, &call{deadline: deadline, leader: shard.leader})
}

// sendAlone gives the operation a request of its own. The call has the deadline and other settings.
func (k *Keyspace) sendAlone(ctx context.Context, op Op, c *call) (result Entry, err error) {
	if c.request, err = op.asRequest(k.name); err != nil {
		return result, err
	}
	c.keyspace, c.key, c.singleCalls = k, op.key, 1
	// A lock's renewals need no writer, so they work while a shard has no room for writers.
	c.isIdempotent = c.isIdempotent || c.isForLock && op.kind == "touch"
	c.read = func(a *answer) *Error {
		if a.StatusCode == http.StatusNotModified && slices.ContainsFunc(op.options, Option.isIfChanged) {
			return a.failure(a.StatusCode, "not-modified", "the key has not changed")
		}
		entry, ok := a.entry(op)
		if !ok {
			return a.foreign()
		}
		result, c.resultHeader = entry, a.Header
		return nil
	}
	err = c.run(ctx)
	return result, err
}

// takesWriters is false for a minute after a write has worked only without its writer.
func (k *Keyspace) takesWriters() bool {
	refused := k.writersRefusedAt.Load()
	return refused == nil || time.Since(*refused) >= time.Minute
}

func (k *Keyspace) noteWriterRefused() {
	now := time.Now()
	k.writersRefusedAt.Store(&now)
}
