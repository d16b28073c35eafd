//go:build cluster

// These tests of ranges, waits and options need the cluster of .ci/clients.
package kvorum_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

func isAnHour(t *testing.T, ttl time.Duration) {
	t.Helper()
	equal(t, ttl.Round(10*time.Minute), time.Hour)
}

func TestARateLimitGetsItsTTLBackAfterAReset(t *testing.T) {
	shop, ctx, key := cluster(t)
	must(shop.Put(ctx, key, []byte("1")))
	is(t, errOf(shop.Add(ctx, key, 1, kvorum.Max(1), kvorum.TTLIfNone(time.Hour))), kvorum.ErrOutOfRange)
	isAnHour(t, must(shop.Get(ctx, key)).TTL)
	must(shop.Put(ctx, key, []byte("1")))
	isAnHour(t, must(shop.Batch(ctx, kvorum.OpAdd(key, 1, kvorum.TTLIfNone(time.Hour))))[0].TTL)
}

func TestASessionIsReadAndRenewed(t *testing.T) {
	shop, ctx, key := cluster(t)
	is(t, errOf(shop.GetAndTouch(ctx, key, time.Hour)), kvorum.ErrNotFound)
	etag := must(shop.Put(ctx, key, []byte("ada"), kvorum.TTL(time.Minute)))
	equal(t, must(shop.GetAndTouch(ctx, key, time.Hour)), kvorum.Entry{Key: key, Value: []byte("ada"), ETag: etag, TTL: time.Hour})
	isAnHour(t, must(shop.Get(ctx, key)).TTL)
	equal(t, must(shop.GetAndTouch(ctx, key, kvorum.NoTTL)), must(shop.Get(ctx, key)))
	must(shop.Put(ctx, key, make([]byte, 1<<20)))
	isAnHour(t, must(shop.GetAndTouch(ctx, key, time.Hour)).TTL)
}

func TestAnAtomicBatchWithAnIdempotencyKeyIsAppliedOnce(t *testing.T) {
	shop, ctx, key := cluster(t)
	adds := []kvorum.Op{kvorum.OpAdd(key+"a", 1), kvorum.OpAdd(key+"b", 1)}
	for range 2 {
		equal(t, string(must(shop.AtomicWith(ctx, adds, kvorum.IdempotencyKey(key)))[0].Value), "1")
	}
}

func TestARangeIsListedCountedAndDeleted(t *testing.T) {
	shop, ctx, key := cluster(t)
	all, etag := kvorum.Range{Prefix: key}, must(shop.Put(ctx, key+"admin", []byte("abc")))
	for _, name := range []string{"eu/ada", "eu/bob", "\xff/cy"} {
		must(shop.Put(ctx, key+name, []byte("abc")))
	}
	equal(t, must(collect(shop.List(ctx, all, "/"))), []kvorum.KeyInfo{
		{Key: key + "admin", ValueBytes: 3, ETag: etag}, {Key: key + "eu/", IsFolder: true}, {Key: key + "\xff/", IsFolder: true},
	})
	equal(t, must(shop.Count(ctx, all)), kvorum.Count{Keys: 4, ValueBytes: 12})
	equal(t, must(collect(shop.CountFolders(ctx, all, "/"))), []kvorum.Count{
		{Folder: key + "eu/", Keys: 2, ValueBytes: 6}, {Folder: key + "\xff/", Keys: 1, ValueBytes: 3},
	})
	equal(t, must(shop.DeleteRange(ctx, kvorum.Range{Start: key + "b", End: key + "eu/b"})), 1)
	equal(t, must(shop.DeleteRange(ctx, kvorum.Range{Prefix: key + "eu/"})), 1)
	equal(t, must(shop.Count(ctx, kvorum.Range{Prefix: key, Snapshot: true})).Keys, 2)
	equal(t, keysOf(t, shop, kvorum.Range{Prefix: key, Snapshot: true, Limit: 1}), []string{key + "admin"})
}

func TestAListingSpansPagesAndASnapshotNeedsOnlyOne(t *testing.T) {
	shop, ctx, key := cluster(t)
	var puts []kvorum.Op
	for i := range 1100 {
		puts = append(puts, kvorum.OpPut(fmt.Sprint(key, i, "/a"), nil))
	}
	must(shop.Batch(ctx, puts...))
	equal(t, len(must(collect(shop.List(ctx, kvorum.Range{Prefix: key, Reverse: true}, "/")))), 1100)
	equal(t, len(keysOf(t, shop, kvorum.Range{Prefix: key, Snapshot: true})), 1100)
	equal(t, must(shop.DeleteRange(ctx, kvorum.Range{Prefix: key})), 1100)
}

func TestReadsTakeConditions(t *testing.T) {
	shop, ctx, key := cluster(t)
	is(t, errOf(shop.Head(ctx, key)), kvorum.ErrNotFound)
	old, etag := must(shop.Put(ctx, key, nil)), must(shop.Put(ctx, key, []byte("hello")))
	equal(t, must(shop.Head(ctx, key, kvorum.IfChanged(old))), kvorum.KeyInfo{Key: key, ValueBytes: 5, ETag: etag})
	equal(t, must(shop.Get(ctx, key, kvorum.IfMatch(etag))).ETag, etag)
	for option, want := range map[kvorum.Option]error{
		kvorum.IfChanged(etag): kvorum.ErrNotModified, kvorum.IfMatch(old): kvorum.ErrConditionFailed,
	} {
		is(t, errOf(shop.Get(ctx, key, option)), want)
		is(t, errOf(shop.Head(ctx, key, option)), want)
	}
	equal(t, outcome(errOf(connectTo(t, kvorum.ConfigFromEnv(), "no-such").Head(ctx, key))), "not done: keyspace-not-found")
}

func TestReadsWaitForAChangeAndAPutWaitsInLine(t *testing.T) {
	shop, ctx, key := cluster(t)
	began, briefly, long := time.Now(), kvorum.Wait(200*time.Millisecond), kvorum.Wait(time.Hour)
	is(t, errOf(shop.Get(ctx, key, briefly)), kvorum.ErrNotFound)
	etag := must(shop.Put(ctx, key, nil))
	is(t, errOf(shop.Head(ctx, key, kvorum.IfChanged(etag), briefly)), kvorum.ErrNotModified)
	is(t, errOf(shop.Put(ctx, key, nil, kvorum.IfAbsent(), briefly)), kvorum.ErrConditionFailed)
	equal(t, time.Since(began) >= 600*time.Millisecond, true)

	created := start(func() error { return errOf(shop.Get(ctx, key+"new", long)) })
	is(t, shop.Touch(ctx, key, time.Second), nil)
	etag = must(shop.Put(ctx, key, nil, kvorum.IfAbsent(), long, kvorum.TTL(time.Second)))
	must(shop.Put(ctx, key+"new", nil))
	is(t, created(), nil)
	is(t, errOf(shop.Get(ctx, key, kvorum.IfChanged(etag), long)), kvorum.ErrNotFound)
}

func TestCancellingAndClosingEndAWait(t *testing.T) {
	client := must(kvorum.New(kvorum.ConfigFromEnv()))
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(200*time.Millisecond, cancel)
	is(t, errOf(client.Keyspace("default").Get(ctx, "never", kvorum.Wait(time.Hour))), context.Canceled)
	time.AfterFunc(200*time.Millisecond, client.Close)
	is(t, errOf(client.Keyspace("default").Get(t.Context(), "never", kvorum.Wait(time.Hour))), kvorum.ErrClosed)
}

func TestOptionsReachTheNodes(t *testing.T) {
	shop, ctx, key := cluster(t)
	all, timings := kvorum.Range{Prefix: key}, 0
	explained := kvorum.WithExplain(ctx, func(timing string) { timings += strings.Count(timing, "total;dur=") })
	must(shop.Put(explained, key, nil))
	must(shop.Get(explained, key, kvorum.Lease()))
	must(shop.Count(explained, all, kvorum.Stale(), kvorum.MaxStaleness(time.Minute)))
	must(shop.Batch(explained, kvorum.OpGet(key)))
	must(shop.DeleteRange(explained, all))
	equal(t, timings >= 5, true)
	carts := connectTo(t, kvorum.ConfigFromEnv(), "carts")
	must(carts.Put(ctx, key, nil, kvorum.W(kvorum.One)))
	must(collect(carts.ScanWith(ctx, all, kvorum.R(kvorum.One))))
	for _, err := range []error{
		errOf(shop.Put(ctx, key, nil, kvorum.W(kvorum.One))),
		errOf(shop.Get(ctx, key, kvorum.R(kvorum.One))),
		errOf(shop.Count(ctx, all, kvorum.MaxStaleness(time.Minute))),
	} {
		equal(t, outcome(err), "not done: bad-parameter")
	}
}

func TestATransactionThatHasReadATTLRunsAgainAfterATouch(t *testing.T) {
	shop, ctx, key := cluster(t)
	must(shop.Put(ctx, key, nil, kvorum.TTL(time.Minute)))
	var seen []time.Duration
	is(t, shop.Transact(ctx, func(tx *kvorum.Tx) error {
		is(t, errOf(tx.TTL(key+"missing")), kvorum.ErrNotFound)
		must(tx.Get(key))
		seen = append(seen, must(tx.TTL(key)))
		tx.Put(key, []byte("b"))
		if len(seen) > 1 {
			return nil
		}
		return shop.Touch(ctx, key, time.Hour)
	}), nil)
	equal(t, len(seen), 2)
	isAnHour(t, seen[len(seen)-1])
}
