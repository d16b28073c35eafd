package kvorum

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

// A Lock is a key with a TTL that is renewed until [Lock.Unlock]. It is not reentrant, and it also
// excludes "kv lock" and the other clients.
//
// A process may be paused, and go on after another has taken the lock. So fence writes with
// [Lock.Check], [Tx.Require] or [Lock.ETag].
type Lock struct {
	keyspace *Keyspace
	key      string
	ttl      time.Duration
	etag     ETag
	ctx      context.Context
	end      context.CancelCauseFunc
	unlock   func() error
}

// Lock waits until it has the lock, through outages too. The context ends only the wait. Waiters get
// the lock in no particular order, and that of a dead holder after its TTL.
func (k *Keyspace) Lock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	var pauses backoff
	inDoubt := false
	for {
		lock, err := k.TryLock(ctx, key, ttl)
		if err == nil {
			return lock, nil
		}
		if unknown, ok := err.(*OutcomeUnknownError); ok {
			inDoubt, err = true, unknown.Err
		}
		if last := lastAttempt(err); err != ErrLocked && (last == nil || !last.isTransient()) {
			return nil, unknownIf(inDoubt, err)
		}
		for isHeld := true; isHeld; { // a read costs less than a write that fails
			if stop := sleep(ctx, pauses.next()); stop != nil {
				return nil, unknownIf(inDoubt, fmt.Errorf("%w: %w", stop, err))
			}
			_, missing := k.Get(ctx, key)
			isHeld = missing == nil || ctx.Err() != nil
		}
	}
}

// TryLock fails with [ErrLocked] if the lock is held. After [ErrOutcomeUnknown] the lock may stay taken
// until its TTL. To avoid that, a request that is under way outlasts the context.
func (k *Keyspace) TryLock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	if ttl < time.Second || ttl == NoTTL {
		return nil, errors.New("kvorum: a lock needs a TTL of at least a second")
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	l := &Lock{keyspace: k, key: key, ttl: ttl}
	l.ctx, l.end = context.WithCancelCause(context.WithoutCancel(ctx))
	l.unlock = sync.OnceValue(l.release)
	host, _ := os.Hostname()
	sentAt := time.Now()
	taken, err := l.send(l.ctx, OpPut(key, fmt.Appendf(nil, "process %d on %s", os.Getpid(), host), IfAbsent(), TTL(ttl)))
	l.etag = taken.ETag
	switch {
	case errors.Is(err, ErrConditionFailed):
		return nil, ErrLocked
	case err != nil:
		return nil, err
	case l.etag == 0:
		return nil, &OutcomeUnknownError{errNoETag}
	case ctx.Err() != nil:
		return nil, unknownIf(l.Unlock() != nil, ctx.Err())
	}
	go l.renew(sentAt)
	return l, nil
}

// ETag is the fencing token: each holder has a higher one.
func (l *Lock) ETag() ETag { return l.etag }

// Check makes an atomic batch in the lock's keyspace fail unless the lock is still held.
func (l *Lock) Check() Op { return OpCheck(l.key, IfMatch(l.etag)) }

// Context ends with Unlock, or with the cause [ErrLockLost]: when the key was changed, or after three
// fifths of the TTL without a renewal.
func (l *Lock) Context() context.Context { return l.ctx }

// Unlock frees the lock, and returns [ErrLockLost] if it was lost before. Further calls do nothing.
func (l *Lock) Unlock() error { return l.unlock() }

func (l *Lock) release() error {
	l.end(nil)
	_, err := l.send(context.WithoutCancel(l.ctx), OpDelete(l.key, IfMatch(l.etag)))
	if cause := context.Cause(l.ctx); errors.Is(cause, ErrLockLost) {
		return cause
	}
	return cmp.Or(lossBy(err), err)
}

// renew counts from the sending of a request. Otherwise a late answer would prolong a lock that
// another has by then.
func (l *Lock) renew(sentAt time.Time) {
	for {
		inTime, cancel := context.WithDeadline(l.ctx, sentAt.Add(l.ttl/5*3))
		err := errors.New("this process didn't run for a while")
		for pause := time.Until(sentAt.Add(l.ttl / 5)); err != nil && lossBy(err) == nil && sleep(inTime, pause) == nil; pause = l.ttl / 50 {
			sentAt = time.Now()
			_, err = l.send(inTime, OpTouch(l.key, l.ttl, IfMatch(l.etag)))
		}
		cancel()
		if err != nil {
			l.end(cmp.Or(lossBy(err), fmt.Errorf("%w: it was not renewed in time: %v", ErrLockLost, err)))
			return
		}
	}
}

func (l *Lock) send(ctx context.Context, op Op) (Entry, error) {
	return l.keyspace.do(ctx, op, &call{
		isIdempotent: op.kind == "touch", // so renewals work while a shard has no room for writers
		lockTimeout:  min(l.keyspace.client.timeout, l.ttl/5*2),
	})
}

func lossBy(err error) error {
	if errors.Is(err, ErrConditionFailed) || errors.Is(err, ErrNotFound) {
		return fmt.Errorf("%w: its key was deleted or changed, or has expired", ErrLockLost)
	}
	return nil
}
