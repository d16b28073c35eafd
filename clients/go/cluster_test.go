//go:build cluster

// These tests need the cluster of .ci/clients.
package kvorum_test

import (
	"context"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"hash/crc32"
	mathrand "math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

func cluster(t *testing.T) (_ *kvorum.Keyspace, _ context.Context, prefix string) {
	return connect(t, kvorum.ConfigFromEnv()), t.Context(), rand.Text() + "/"
}

func keysOf(t *testing.T, shop *kvorum.Keyspace, r kvorum.Range) (keys []string) {
	for entry, err := range shop.Scan(t.Context(), r) {
		keys = append(keys, must(entry, err).Key)
	}
	return keys
}

func TestKeysAndValuesMayHaveAnyByte(t *testing.T) {
	shop, ctx, prefix := cluster(t)
	events := must(shop.Watch(ctx, kvorum.WatchOptions{Prefix: prefix}))
	keys := []string{prefix + "/../b", prefix + "//", prefix + "naïve\u2028"}
	for b := range 256 {
		keys = append(keys, prefix+string([]byte{byte(b)}))
	}
	var puts []kvorum.Op
	for _, key := range keys {
		puts = append(puts, kvorum.OpPut(key, []byte(key)))
	}
	for _, put := range must(shop.Batch(ctx, puts...)) {
		equal(t, string(must(shop.Get(ctx, put.Key)).Value), put.Key)
	}
	slices.Sort(keys)
	equal(t, keysOf(t, shop, kvorum.Range{Prefix: prefix}), keys)
	for event, err := range events {
		equal(t, string(must(event, err).Value), event.Key)
		if keys = slices.DeleteFunc(keys, func(key string) bool { return key == event.Key }); len(keys) == 0 {
			break
		}
	}
}

func TestConditionsTTLsAndCounters(t *testing.T) {
	shop, ctx, key := cluster(t)
	is(t, errOf(shop.Put(ctx, key, nil, kvorum.IfExists())), kvorum.ErrConditionFailed)
	etag := must(shop.Put(ctx, key, []byte("1"), kvorum.IfAbsent(), kvorum.TTL(time.Hour)))
	equal(t, must(shop.Get(ctx, key)).TTL.Round(10*time.Minute), time.Hour)
	is(t, shop.Touch(ctx, key, kvorum.NoTTL, kvorum.IfMatch(etag)), nil)
	equal(t, must(shop.Get(ctx, key)), kvorum.Entry{Key: key, Value: []byte("1"), ETag: etag})
	for range 2 {
		equal(t, must(shop.Add(ctx, key, 1<<62, kvorum.IdempotencyKey(key))), 1<<62+1)
	}
	is(t, errOf(shop.Atomic(ctx, kvorum.OpPut(key+"b", nil), kvorum.OpAdd(key, 1, kvorum.Max(9)))), kvorum.ErrOutOfRange)
	is(t, errOf(shop.Get(ctx, key+"b", kvorum.Stale())), kvorum.ErrNotFound)
	is(t, shop.Delete(ctx, key, kvorum.IfMatch(etag)), kvorum.ErrConditionFailed)
	must(shop.Put(ctx, key, make([]byte, 1<<20)))
	equal(t, len(must(shop.Get(ctx, key)).Value), 1<<20)
	equal(t, outcome(errOf(shop.Put(ctx, key, make([]byte, 9<<20)))), "not done: body-too-large")
	is(t, shop.Delete(ctx, key), nil)
}

func TestAPutAndATransactionKeepATTL(t *testing.T) {
	shop, ctx, key := cluster(t)
	must(shop.Put(ctx, key, []byte("a"), kvorum.TTL(time.Hour)))
	must(shop.Put(ctx, key, []byte("b"), kvorum.KeepTTL()))
	for range 2 { // the first run learns that the cluster keeps TTLs
		is(t, shop.Transact(ctx, func(tx *kvorum.Tx) error {
			value, err := tx.Get(key)
			tx.Put(key, append(value, '+'))
			return err
		}), nil)
	}
	entry := must(shop.Get(ctx, key))
	equal(t, string(entry.Value), "b++")
	equal(t, entry.TTL.Round(10*time.Minute), time.Hour)
}

func TestALeaderlessKeyspaceTakesWrites(t *testing.T) {
	carts, value := connectTo(t, kvorum.ConfigFromEnv(), "carts"), []byte(rand.Text())
	must(carts.Batch(t.Context(), kvorum.OpPut("go", value)))
	equal(t, must(carts.Get(t.Context(), "go")).Value, value)
}

// Each caller has keys of its own, and makes the same calls by a client that joins them and by one that
// doesn't.
func TestJoinedCallsEndAsSingleCallsDo(t *testing.T) {
	for _, name := range []string{"default", "carts"} {
		var batches atomic.Int32
		joining, single := kvorum.ConfigFromEnv(), kvorum.ConfigFromEnv()
		single.DisableJoining = true
		joining.WrapTransport = func(next http.RoundTripper) http.RoundTripper {
			return roundTripperFunc(func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPost {
					batches.Add(1)
				}
				return next.RoundTrip(r)
			})
		}
		joined, alone := connectTo(t, joining, name), connectTo(t, single, name)
		joined.StartJoining()
		var callers sync.WaitGroup
		for range 32 {
			callers.Go(func() {
				seed := mathrand.Uint64()
				if got, want := randomCalls(t, joined, seed), randomCalls(t, alone, seed); !slices.Equal(got, want) {
					t.Errorf("in %s with the seed %d:\n got %q\nwant %q", name, seed, got, want)
				}
			})
		}
		callers.Wait()
		equal(t, batches.Load() > 0, true)
	}
}

// randomCalls makes calls for a new key, and describes how each has ended.
func randomCalls(t *testing.T, shop *kvorum.Keyspace, seed uint64) (endings []string) {
	ctx, key, random := t.Context(), rand.Text()+"/\"\xff", mathrand.New(mathrand.NewPCG(seed, 0))
	values := []string{"", "7", "\"é\\", "\x00\xff"}
	choices := []kvorum.Option{kvorum.IfAbsent(), kvorum.IfExists(), kvorum.IfMatch(1), kvorum.TTL(time.Hour), kvorum.TTL(0), kvorum.Max(8)}
	for range 20 {
		var options []kvorum.Option
		if at := random.IntN(2 * len(choices)); at < len(choices) {
			options = choices[at : at+1]
		}
		var result any
		var err error
		switch random.IntN(6) {
		case 0:
			var etag kvorum.ETag
			etag, err = shop.Put(ctx, key, []byte(values[random.IntN(len(values))]), options...)
			result = etag > 0
		case 1:
			result, err = shop.Add(ctx, key, 1, options...)
		case 2:
			err = shop.Delete(ctx, key, options...)
		case 3:
			err = shop.Touch(ctx, key, 2*time.Hour, options...)
		default:
			var entry kvorum.Entry
			entry, err = shop.Get(ctx, key)
			result = fmt.Sprint(entry.Key == key, entry.Value, entry.Value == nil, entry.ETag > 0, entry.TTL.Round(time.Hour))
		}
		endings = append(endings, fmt.Sprint(result, " ", outcome(err)))
	}
	return endings
}

func TestAScanSpansPages(t *testing.T) {
	shop, ctx, prefix := cluster(t)
	var keys []string
	var puts []kvorum.Op
	for i := range 2100 {
		keys = append(keys, fmt.Sprintf("%s%04d", prefix, i))
		puts = append(puts, kvorum.OpPut(keys[i], nil))
	}
	must(shop.Batch(ctx, puts...))
	equal(t, keysOf(t, shop, kvorum.Range{Start: keys[5], End: keys[2050], KeysOnly: true}), keys[5:2050])
	equal(t, keysOf(t, shop, kvorum.Range{Prefix: prefix, Limit: 7}), keys[:7])
	slices.Reverse(keys)
	equal(t, keysOf(t, shop, kvorum.Range{Prefix: prefix, Reverse: true, Limit: 1001}), keys[:1001])
}

func number(value []byte) int64 {
	if len(value) == 0 {
		return 0
	}
	return must(strconv.ParseInt(string(value), 10, 64))
}

func addIn(tx *kvorum.Tx, key string, amount int64) error {
	value, _ := tx.Get(key)
	tx.Put(key, fmt.Append(nil, number(value)+amount))
	return nil
}

func TestTransactionsOnOneKeyAllCommit(t *testing.T) {
	shop, ctx, key := cluster(t)
	var workers sync.WaitGroup
	for range 100 {
		workers.Go(func() { is(t, shop.Transact(ctx, func(tx *kvorum.Tx) error { return addIn(tx, key, 1) }), nil) })
	}
	workers.Wait()
	equal(t, number(must(shop.Get(ctx, key)).Value), 100)
}

func TestAnErrorFromReadsOfDifferentMomentsIsNotReturned(t *testing.T) {
	shop, ctx, prefix := cluster(t)
	change := sync.OnceFunc(func() { must(shop.Atomic(ctx, kvorum.OpAdd(prefix+"a", 1), kvorum.OpAdd(prefix+"b", 1))) })
	err := shop.Transact(ctx, func(tx *kvorum.Tx) error {
		a, _ := tx.Get(prefix + "a")
		change()
		b, _ := tx.Get(prefix + "b")
		tx.Delete(prefix + "a")
		return fmt.Errorf("%s=%s", a, b)
	})
	equal(t, err.Error(), "1=1")
	must(shop.Get(ctx, prefix+"a"))
}

func TestALockOutlastsItsTTLAndFencesAFormerHolder(t *testing.T) {
	shop, ctx, key := cluster(t)
	first := must(shop.Lock(ctx, key, 10*time.Second))
	wait, cancel := context.WithTimeout(ctx, 12*time.Second)
	defer cancel()
	is(t, errOf(shop.Lock(wait, key, time.Minute)), kvorum.ErrLocked)
	must(shop.Atomic(ctx, first.Check(), kvorum.OpPut(key+"a", nil)))

	is(t, shop.Delete(ctx, key), nil)
	second := must(shop.TryLock(ctx, key, time.Minute))
	equal(t, second.ETag() > first.ETag(), true)
	is(t, errOf(shop.Atomic(ctx, first.Check())), kvorum.ErrConditionFailed)
	is(t, shop.Transact(ctx, func(tx *kvorum.Tx) error { tx.Require(first); return nil }), kvorum.ErrLockLost)
	<-first.Context().Done()
	is(t, first.Unlock(), kvorum.ErrLockLost)
	is(t, second.Unlock(), nil)
	is(t, errOf(shop.Get(ctx, key)), kvorum.ErrNotFound)
}

func TestReplacedFilesAreUsed(t *testing.T) {
	config, folder := kvorum.ConfigFromEnv(), t.TempDir()
	config.TokenFile, config.CAFile = folder+"/token", folder+"/ca.crt"
	write := func(file, text string) { is(t, os.WriteFile(file, []byte(text), 0o600), nil) }
	other := httptest.NewTLSServer(nil)
	other.Close()
	write(config.CAFile, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: other.Certificate().Raw})))
	former := fmt.Sprintf("kvt_%012d_%064d_", 0, 0)
	write(config.TokenFile, fmt.Sprintf("%s%08x", former, crc32.ChecksumIEEE([]byte(former))))
	shop := connect(t, config)

	short, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	equal(t, outcome(errOf(shop.Put(short, "a", nil))), "not done: ")
	write(config.CAFile, "\ufeff"+config.CA)
	write(config.TokenFile, config.Token[:40])
	equal(t, outcome(errOf(shop.Put(t.Context(), "a", nil))), "not done: unauthenticated")
	write(config.TokenFile, config.Token+"\r\n")
	must(shop.Put(t.Context(), "a", nil))
}

func TestBankAndCounterAreExactThroughFaults(t *testing.T) {
	isRunning := runThroughFaults(t)
	shop, ctx, _ := cluster(t)
	const counter, accounts = "go/counter", 8
	account := func(i int) string { return fmt.Sprint("go/account/", i) }
	var balances [accounts]atomic.Int64
	var count, watched atomic.Int64
	var audit []kvorum.Op
	for i := range accounts {
		audit = append(audit, kvorum.OpGet(account(i)))
	}
	events := must(shop.Watch(ctx, kvorum.WatchOptions{Prefix: counter, AllChanges: true}))
	var watcher, workers sync.WaitGroup
	watcher.Go(func() {
		for event, err := range events {
			if must(event, err).Type == kvorum.EventDelete {
				return
			}
			watched.CompareAndSwap(number(event.Value)-1, number(event.Value)) // it stays before a gap
		}
	})
	for adder := range 8 { // the client joins their calls
		workers.Go(func() {
			for sum := int64(1); isRunning(); sum++ {
				equal(t, must(shop.Add(ctx, fmt.Sprint("go/joined/", adder), 1)), sum)
			}
		})
	}
	for worker := range 4 {
		workers.Go(func() {
			for from := worker; isRunning(); from = (from + worker + 1) % (accounts - 1) {
				is(t, shop.Transact(ctx, func(tx *kvorum.Tx) error {
					return errors.Join(addIn(tx, account(from), -3), addIn(tx, account(from+1), 3))
				}), nil)
				balances[from].Add(-3)
				balances[from+1].Add(3)
				must(shop.Add(ctx, counter, 1))
				must(shop.Batch(ctx, kvorum.OpAdd(counter, 1), kvorum.OpAdd("go/twin", 2)))
				count.Add(2)
				var total int64
				for _, result := range must(shop.Atomic(ctx, audit...)) {
					total += number(result.Value)
				}
				equal(t, total, 0)
			}
		})
	}
	workers.Wait()
	for i, result := range must(shop.Atomic(ctx, audit...)) {
		equal(t, number(result.Value), balances[i].Load())
	}
	equal(t, number(must(shop.Get(ctx, counter)).Value), count.Load())
	equal(t, number(must(shop.Get(ctx, "go/twin")).Value), count.Load())
	is(t, shop.Delete(ctx, counter), nil)
	watcher.Wait()
	equal(t, watched.Load(), count.Load())
}
