package kvorum_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

// lines answers a batch; each is "200" or a status with a type.
func lines(results ...string) string {
	text := answer("no lines")
	for _, result := range results {
		status, kind, _ := strings.Cut(result, " ")
		text += fmt.Sprintf("{\"status\":%s,\"type\":\"urn:kvorum:problem:%s\"}\n", status, kind)
	}
	return text + "{\"failed\":0}\n"
}

func TestABatchRepeatsOnlyItsOpenLines(t *testing.T) {
	node := startNode(t,
		lines("200", "507 disk-full", "503 busy", "504 outcome-unknown", "504 outcome-unknown", "503 busy"),
		lines("200", "507 disk-full", "503 busy", "503 busy"),
		answer("403 forbidden"))
	var ops []kvorum.Op
	for _, key := range "abcde" {
		ops = append(ops, kvorum.OpAdd(string(key), 1))
	}
	results, err := node.keyspace(t).Batch(t.Context(), append(ops, kvorum.OpGet("f"))...)
	is(t, err, kvorum.ErrOutcomeUnknown)
	for i, want := range []string{"ok", "not done: disk-full", "ok", "unknown", "unknown", "not done: forbidden"} {
		equal(t, outcome(results[i].Err), want)
	}
	for i, r := range node.requests() {
		equal(t, strings.Count(r.body, "\n"), 6-2*i)
		equal(t, strings.HasSuffix(r.URL.Query().Get("writer"), ".1"), true)
	}
}

func TestASilentEndpointIsAvoided(t *testing.T) {
	t.Parallel()
	silent, sound := startNode(t, "silence"), startNode(t, answer("ok put"))
	shop := connect(t, kvorum.Config{Endpoints: []string{silent.url, sound.url}, Timeout: 4 * time.Second})
	for range 10 {
		must(shop.Put(t.Context(), "a", nil))
	}
	equal(t, len(silent.requests()), 1)
	equal(t, strings.HasSuffix(sound.requests()[9].URL.Query().Get("writer"), ".10"), true)
}

func TestABusyClientSendsToTheLeader(t *testing.T) {
	var endpoints []string
	for node := range 3 {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", fmt.Sprintf(`"%d"`, node+1))
			if r.URL.Query().Has("routes") { // node 2 leads only the hash of "hello"
				w.Header().Set("Content-Type", "application/x-ndjson")
				fmt.Fprintf(w, "{\"node\":\"%d\"}\n%s\n", node+1, `{"hashFrom":613153351,"hashTo":613153352,"leader":"2"}`)
			}
		}))
		defer server.Close()
		endpoints = append(endpoints, server.URL)
	}
	shop := connect(t, kvorum.Config{Endpoints: endpoints})
	for calls, inARow := 0, 0; inARow < 50; calls++ {
		if inARow++; must(shop.Put(t.Context(), "a{hello}b", nil)) != 2 {
			inARow = 0
		}
		if calls > 100_000 {
			t.Fatal("the calls still go to other nodes")
		}
	}
}

func TestACancelledWriteIsUnknownOnlyIfItWasSent(t *testing.T) {
	type ctx = context.Context
	op := kvorum.OpPut("a", nil)
	for name, write := range map[string]func(ctx, *kvorum.Keyspace) error{
		"Put":     func(c ctx, k *kvorum.Keyspace) error { return errOf(k.Put(c, "a", nil)) },
		"Delete":  func(c ctx, k *kvorum.Keyspace) error { return k.Delete(c, "a") },
		"Touch":   func(c ctx, k *kvorum.Keyspace) error { return k.Touch(c, "a", time.Hour) },
		"Add":     func(c ctx, k *kvorum.Keyspace) error { return errOf(k.Add(c, "a", 1)) },
		"Batch":   func(c ctx, k *kvorum.Keyspace) error { return errOf(k.Batch(c, op)) },
		"Atomic":  func(c ctx, k *kvorum.Keyspace) error { return errOf(k.Atomic(c, op)) },
		"Lock":    func(c ctx, k *kvorum.Keyspace) error { return errOf(k.Lock(c, "a", time.Hour)) },
		"TryLock": func(c ctx, k *kvorum.Keyspace) error { return errOf(k.TryLock(c, "a", time.Hour)) },
		"Transact": func(c ctx, k *kvorum.Keyspace) error {
			return k.Transact(c, func(tx *kvorum.Tx) error { tx.Put("a", nil); return nil })
		},
	} {
		t.Run(name, func(t *testing.T) {
			node := startNode(t, "silence")
			ctx, cancel := context.WithCancel(t.Context())
			go func() {
				for len(node.requests()) == 0 {
					time.Sleep(time.Millisecond)
				}
				cancel()
			}()
			for _, wasSent := range []bool{true, false} {
				err := write(ctx, node.keyspace(t))
				is(t, err, context.Canceled)
				equal(t, errors.Is(err, kvorum.ErrOutcomeUnknown), wasSent)
			}
		})
	}
}

func TestALockWithoutRenewalsIsLostBeforeItsTTL(t *testing.T) {
	t.Parallel()
	const ttl = 8 * time.Second
	expiry := time.After(ttl * 4 / 5)
	lock := must(startNode(t, answer("ok put"), "silence").keyspace(t).Lock(t.Context(), "a", ttl))
	select {
	case <-lock.Context().Done():
		is(t, context.Cause(lock.Context()), kvorum.ErrLockLost)
	case <-expiry:
		t.Error("the lock still counts as held")
	}
}

func TestAWaiterFreesTheLockThatItsLostRequestHasTaken(t *testing.T) {
	t.Parallel()
	node := startNode(t, answer("break"), answer("wait four seconds"), "the first value", answer("ok delete"), answer("ok put"))
	shop := connect(t, kvorum.Config{Endpoints: []string{node.url}, Timeout: 4 * time.Second})
	must(shop.Lock(t.Context(), "a", time.Hour))
	equal(t, node.requests()[3].Method, "DELETE")
}

func TestAFrozenNodeBehindAServiceCostsOnlyItsConnections(t *testing.T) {
	frozen, thaw := make(chan bool), make(chan bool)
	var addresses []string
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if addresses = append(addresses, r.RemoteAddr); len(addresses) == 1 {
			close(frozen)
			<-thaw
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("ETag", `"7"`)
	}))
	shop := connect(t, kvorum.Config{Endpoints: []string{service.URL}})
	go func() {
		<-frozen
		must(shop.Put(t.Context(), "b", nil))
		close(thaw)
	}()
	must(shop.Put(t.Context(), "a", nil))
	service.Close()
	equal(t, addresses[2], addresses[1])
}

func TestATransactionDoesNotCommitAfterAFailedRead(t *testing.T) {
	node := startNode(t, answer("403 forbidden"), answer("ok atomic"))
	err := node.keyspace(t).Transact(t.Context(), func(tx *kvorum.Tx) error {
		value, _ := tx.Get("a")
		tx.Put("a", value)
		return nil
	})
	equal(t, outcome(err), "not done: forbidden")
}

func TestLosersOfAConflictRunOneAtATime(t *testing.T) {
	t.Parallel()
	node := startNode(t, strings.Replace(lines("412 precondition-failed", "424 not-done"), "200", "412", 1))
	shop := connect(t, kvorum.Config{Endpoints: []string{node.url}, Timeout: 4 * time.Second})
	transact := func(again func()) error {
		runs := 0
		return shop.Transact(t.Context(), func(tx *kvorum.Tx) error {
			if runs++; runs > 1 {
				again()
			}
			tx.Put("b", nil)
			tx.Put("a", nil)
			return nil
		})
	}
	var second error
	is(t, transact(func() { second = transact(func() { t.Error("it runs without the turn") }) }), kvorum.ErrConditionFailed)
	is(t, second, kvorum.ErrConditionFailed)
	is(t, second, context.DeadlineExceeded)
	equal(t, strings.Contains(fmt.Sprint(second), `for "a"`), true)
}

func TestALockEndsWithItsClient(t *testing.T) {
	t.Parallel()
	client := must(kvorum.New(kvorum.Config{Endpoints: []string{startNode(t, answer("ok put")).url}}))
	lock := must(client.Keyspace("default").Lock(t.Context(), "a", 10*time.Second))
	client.Close()
	<-lock.Context().Done()
	is(t, context.Cause(lock.Context()), kvorum.ErrClosed)
}

func TestBadInputSendsNothing(t *testing.T) {
	node := startNode(t, answer("ok put"))
	shop, ctx := node.keyspace(t), t.Context()
	for i, err := range []error{
		errOf(shop.Put(ctx, "a", nil, kvorum.IdempotencyKey("a\r\nHost: b"))),
		errOf(shop.Get(ctx, "a", kvorum.IfAbsent())),
		errOf(shop.Batch(ctx, kvorum.OpAdd("a", 1), kvorum.OpAdd("a", 1))),
		errOf(shop.Atomic(ctx, kvorum.OpGet("a"), kvorum.OpAdd("b", 1))),
		errOf(shop.Atomic(ctx, kvorum.OpDelete("a", kvorum.IdempotencyKey("k")))),
		errOf(shop.Lock(ctx, "a", 15)),
		errOf(kvorum.New(kvorum.Config{Endpoints: []string{"ftp://a"}})),
		errOf(kvorum.New(kvorum.Config{Token: "kvt_" + strings.Repeat("0", 86)})),
		errOf(kvorum.New(kvorum.Config{Timeout: time.Hour})),
	} {
		if err == nil {
			t.Errorf("input %d is accepted", i)
		}
	}
	equal(t, len(node.requests()), 0)
}
