package kvorum

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// A Lock is a key with a TTL that is renewed until [Lock.Unlock]. It is not reentrant, and it also
// excludes "kv lock" and the other clients.
//
// A process may be paused, and go on after another has taken the lock. So fence writes with
// [Lock.Check], [Tx.Require] or [Lock.ETag].
type Lock struct {
	keyspace  *Keyspace
	key       string
	ttl       time.Duration
	etag      ETag
	ctx       context.Context
	end       context.CancelCauseFunc
	unlock    func() error
	heldUntil atomic.Pointer[time.Time]
}

// Lock waits until it has the lock, through outages too. The context ends only the wait. Waiters get
// the lock in the order of their arrival, and that of a dead holder after its TTL.
func (k *Keyspace) Lock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	w := waiter{keyspace: k, key: key, holder: newHolder(), since: time.Now(), waits: retryAfters{}}
	return w.acquire(ctx, ttl)
}

// TryLock fails with [ErrLocked] if the lock is held. After [ErrOutcomeUnknown], of Lock too, the lock
// may stay taken until its TTL.
func (k *Keyspace) TryLock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	return k.tryLock(ctx, key, ttl, newHolder(), nil, nil)
}

func newHolder() string {
	host, _ := os.Hostname()
	return fmt.Sprintf("process %d on %s (%s)", os.Getpid(), host, rand.Text())
}

// tryLock takes the waits of a waiter's earlier requests, and its wait in line. Both may be nil.
func (k *Keyspace) tryLock(ctx context.Context, key string, ttl time.Duration, holder string, waits retryAfters, line *lineWait) (*Lock, error) {
	if ttl < time.Second || ttl == NoTTL {
		return nil, errors.New("kvorum: a lock needs a TTL of at least a second")
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	l := &Lock{keyspace: k, key: key, ttl: ttl}
	l.ctx, l.end = context.WithCancelCause(context.WithoutCancel(ctx))
	l.unlock = sync.OnceValue(l.release)
	taken, givenUp := make(chan error), make(chan struct{})
	end := k.client.takes.begin(ctx)
	go func() { // it outlasts the context, to free a lock that nobody waits for any more
		defer end()
		err := l.take(holder, waits, line)
		if err == nil && ctx.Err() != nil && line != nil {
			err = cmp.Or(l.Unlock(), ErrConditionFailed)
		}
		select {
		case taken <- err:
		case <-givenUp:
			if err == nil {
				l.Unlock()
			}
		}
	}()
	var err error
	select {
	case err = <-taken:
	case <-ctx.Done():
		err = awaitEnd(ctx, taken, line)
		close(givenUp)
	}
	if errors.Is(err, ErrConditionFailed) {
		return nil, ErrLocked
	} else if err != nil {
		return nil, err
	}
	go l.renew()
	return l, nil
}

// awaitEnd gives a request that has left its line a moment to learn that it has not taken the lock.
func awaitEnd(ctx context.Context, taken <-chan error, line *lineWait) error {
	if line != nil {
		select {
		case err := <-taken:
			if err == nil || errors.Is(err, ErrConditionFailed) {
				return err
			}
		case <-time.After(maxLeaveTime):
		}
	}
	return &OutcomeUnknownError{ctx.Err()}
}

// take can't know when during its wait it has got the lock. So after a long one it renews the lock first.
func (l *Lock) take(holder string, waits retryAfters, line *lineWait) error {
	began := time.Now()
	err := l.extend(l.ctx, OpPut(l.key, []byte(holder), IfAbsent(), TTL(l.ttl)), waits, line)
	if err != nil || line == nil || time.Since(began) < l.ttl/5 {
		return err
	}
	err = l.extend(l.ctx, OpTouch(l.key, l.ttl, IfMatch(l.etag)), nil, nil)
	if errors.Is(err, ErrNotFound) || errors.Is(err, ErrConditionFailed) {
		return ErrConditionFailed
	}
	return unknownIf(err != nil && !errors.Is(err, ErrOutcomeUnknown), err)
}

// ETag is the fencing token: each holder has a higher one.
func (l *Lock) ETag() ETag { return l.etag }

// Check makes an atomic batch in the lock's keyspace fail unless the lock is still held.
func (l *Lock) Check() Op { return OpCheck(l.key, IfMatch(l.etag)) }

// Context ends with Unlock, or with the cause [ErrLockLost]: when the key was changed, or after three
// fifths of the TTL without a renewal.
func (l *Lock) Context() context.Context {
	if time.Now().After(*l.heldUntil.Load()) { // after a pause, the caller may run before the renewals
		l.end(fmt.Errorf("%w: it was not renewed in time", ErrLockLost))
	}
	return l.ctx
}

// Unlock frees the lock, and returns [ErrLockLost] if it was lost before. Further calls do nothing.
func (l *Lock) Unlock() error { return l.unlock() }

func (l *Lock) release() error {
	loss := context.Cause(l.Context())
	l.end(nil)
	_, err := l.send(context.WithoutCancel(l.ctx), OpDelete(l.key, IfMatch(l.etag)), nil, nil)
	return cmp.Or(loss, lossBy(err), err)
}

// renew sends a renewal each fifth of the TTL, and soon again after a failure.
func (l *Lock) renew() {
	for l.Context().Err() == nil {
		until := *l.heldUntil.Load()
		inTime, cancel := context.WithDeadline(l.ctx, until)
		err := l.keyspace.client.sleep(inTime, max(time.Until(until)-l.ttl/5*2, l.ttl/50))
		if err == nil {
			err = l.extend(inTime, OpTouch(l.key, l.ttl, IfMatch(l.etag)), nil, nil)
		}
		if loss := lossBy(err); loss != nil {
			l.end(loss)
		}
		cancel()
	}
}

// extend counts from the sending of its request. Otherwise a late answer would prolong a lock that
// another has by then.
func (l *Lock) extend(ctx context.Context, op Op, waits retryAfters, line *lineWait) error {
	until := time.Now().Add(l.ttl / 5 * 3)
	entry, err := l.send(ctx, op, waits, line)
	if err != nil {
		return err
	}
	if l.etag == 0 {
		if l.etag = entry.ETag; l.etag == 0 {
			return &OutcomeUnknownError{errNoETag}
		}
	}
	l.heldUntil.Store(&until)
	return nil
}

// send never joins the request with others: nodes keep a reserve of the rate limit for single renewals
// and releases.
func (l *Lock) send(ctx context.Context, op Op, waits retryAfters, line *lineWait) (Entry, error) {
	k := l.keyspace
	deadline := deadlineOf(ctx, min(k.client.timeout, l.ttl/5*2))
	return k.sendAlone(ctx, op, &call{deadline: deadline, leader: k.shardOf(l.key).leader, waits: waits, line: line, isForLock: true})
}

func lossBy(err error) error {
	if errors.Is(err, ErrClosed) {
		return fmt.Errorf("%w: %w", ErrLockLost, err)
	}
	if errors.Is(err, ErrConditionFailed) || errors.Is(err, ErrNotFound) {
		return fmt.Errorf("%w: its key was deleted or changed, or has expired", ErrLockLost)
	}
	return nil
}
