package kvorum

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"
)

// A Tx collects the reads and writes of one run of a transaction, on up to 512 keys. It is for one
// goroutine.
type Tx struct {
	keyspace *Keyspace
	get      func(key string, options ...Option) txRead
	reads    map[string]txRead
	ttlReads map[string]txRead
	writes   map[string]Op   // nil when the function has returned
	deleted  map[string]bool // a later put of such a key has no TTL to keep
	err      error           // forbids the commit, even if the function ignores it
}

// Transact runs a function as if nobody else used its keys meanwhile. Its writes take effect together
// when it returns nil. If a key that it has read has changed, it runs again, so it should have no other
// effects. When that lasts until the timeout, Transact fails with [ErrConditionFailed].
//
// An error of the function writes nothing, and is returned if its reads were of one moment.
func (k *Keyspace) Transact(ctx context.Context, function func(*Tx) error) error {
	deadline, turns := deadlineOf(ctx, k.client.timeout), k.client.turns
	conflict, err := k.runOnce(ctx, function, func(key string, options ...Option) txRead {
		turns.take(ctx, key, time.Until(deadline)/2)()
		return k.readForTx(ctx, key, options...)
	})
	if conflict == nil {
		return err
	}
	defer turns.take(ctx, conflict.Key, time.Until(deadline))()
	var pauses backoff
	for pause := time.Duration(0); conflict != nil; pause = pauses.next() / 8 {
		if stop := k.client.sleepBefore(ctx, deadline, pause); stop != nil {
			conflict.Detail = "others keep changing the keys of the transaction"
			return fmt.Errorf("kvorum: %w: %w", stop, conflict)
		}
		conflict, err = k.runOnce(ctx, function, func(key string, options ...Option) txRead { return k.readForTx(ctx, key, options...) })
	}
	return err
}

func (k *Keyspace) runOnce(ctx context.Context, function func(*Tx) error, get func(string, ...Option) txRead) (conflict *Error, err error) {
	writes := map[string]Op{}
	tx := &Tx{keyspace: k, get: get, reads: map[string]txRead{}, ttlReads: map[string]txRead{}, writes: writes, deleted: map[string]bool{}}
	err = function(tx)
	tx.writes = nil
	if tx.err != nil || errors.Is(err, ErrOutcomeUnknown) {
		return nil, cmp.Or(err, tx.err)
	}
	if err != nil {
		clear(writes)
	}
	ops := commitOps(tx.reads, writes, tx.deleted)
	for key, read := range tx.ttlReads {
		ops = append(ops, Op{"check", key, nil, append(read.sameDeadline(), read.unchanged())})
	}
	if len(writes) == 0 && len(ops) < 2 {
		return nil, err // a single read is of one moment
	}
	_, failed := k.Atomic(ctx, ops...)
	if errors.Is(failed, ErrConditionFailed) {
		return lastAttempt(failed), nil
	}
	return nil, cmp.Or(failed, err)
}

func commitOps(reads map[string]txRead, writes map[string]Op, deleted map[string]bool) (ops []Op) {
	for key, read := range reads {
		unchanged := read.unchanged()
		if write, ok := writes[key]; ok {
			if write.kind == "put" && !deleted[key] && (write.member("ttl") == "" || write.keepsTTL()) {
				write.options = read.keepingTTL()
			}
			write.options = append(write.options, unchanged)
			writes[key] = write
		} else {
			ops = append(ops, OpCheck(key, unchanged))
		}
	}
	ops = slices.AppendSeq(ops, maps.Values(writes))
	slices.SortFunc(ops, func(a, b Op) int { return cmp.Compare(a.key, b.key) }) // so rivals fail at one key, and share its turn
	return ops
}

// Get returns a value or [ErrNotFound]. It sees the transaction's own writes.
func (tx *Tx) Get(key string) ([]byte, error) {
	switch write := tx.writes[key]; write.kind {
	case "put":
		return slices.Clone(write.value), nil
	case "delete":
		return nil, ErrNotFound
	}
	read := tx.read(key)
	return slices.Clone(read.Value), read.Err
}

// TTL returns the time that a key had left before the transaction, 0 for a permanent key, or [ErrNotFound].
// The function then also runs again if another client changes that TTL.
func (tx *Tx) TTL(key string) (time.Duration, error) {
	read := tx.readOnce(tx.ttlReads, key, wantDeadline)
	if _, ok := tx.reads[key]; !ok {
		tx.reads[key] = read
	}
	return read.TTL, read.Err
}

// Put sets a key at the commit. It takes [TTL] or [KeepTTL]. Without them, a key that the function has
// read keeps its TTL, and any other key is replaced as by [Keyspace.Put]. A key that the function has
// deleted has no TTL left to keep.
func (tx *Tx) Put(key string, value []byte, options ...Option) {
	if slices.ContainsFunc(options, func(option Option) bool { return option.member != "ttl" }) {
		tx.err = errors.New("kvorum: a put in a transaction takes only TTL or KeepTTL")
	}
	put := OpPut(key, slices.Clone(value), slices.Clone(options)...)
	if tx.deleted[key] && put.keepsTTL() {
		put.options = nil
	}
	tx.write(put)
}

// Delete removes a key at the commit. The key need not exist.
func (tx *Tx) Delete(key string) {
	tx.write(OpDelete(key))
	tx.deleted[key] = true
}

// Require makes the transaction fail with [ErrLockLost] unless the lock is held at the commit.
func (tx *Tx) Require(lock *Lock) {
	if lock.keyspace.name != tx.keyspace.name {
		tx.err = errors.New("kvorum: the lock is in another keyspace than the transaction")
	} else if tx.read(lock.key).ETag != lock.etag {
		tx.err = cmp.Or(tx.err, ErrLockLost)
	}
}

func (tx *Tx) write(op Op) {
	if tx.writes == nil {
		panic("kvorum: the function of this transaction has returned")
	}
	tx.writes[op.key] = op
}

func (tx *Tx) read(key string) txRead { return tx.readOnce(tx.reads, key) }

func (tx *Tx) readOnce(reads map[string]txRead, key string, options ...Option) txRead {
	read, ok := reads[key]
	if !ok {
		if read = tx.get(key, options...); read.Err == nil && read.ETag == 0 {
			read.Err = errNoETag
		}
		if !errors.Is(read.Err, ErrNotFound) {
			tx.err = cmp.Or(tx.err, read.Err)
		}
		reads[key] = read
	}
	return read
}

// Pauses alone would starve the loser of a conflict, as the winner begins its next transaction at
// once. So the loser takes the turn at that key, and first runs wait before they read it.
type turns []semaphore

func newTurns() turns {
	all := make(turns, 256)
	for i := range all {
		all[i] = make(semaphore, 1)
	}
	return all
}

// take goes on without the turn after the timeout.
func (t turns) take(ctx context.Context, key string, timeout time.Duration) (release func()) {
	turn := t[crc32.ChecksumIEEE([]byte(key))%uint32(len(t))]
	if turn.acquire(ctx, timeout) != nil {
		return func() {}
	}
	return turn.release
}
