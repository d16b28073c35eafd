package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"time"

	"kvorum.dev/kvorum"
)

type kvorumStore struct {
	keyspace *kvorum.Keyspace
	url      string
}

func connectKvorum(endpoints []string) store {
	return kvorumStore{must(kvorum.New(kvorum.Config{Endpoints: endpoints})).Keyspace("default"), endpoints[0] + "/kv/default"}
}

func (s kvorumStore) put(key string, value []byte) { must(s.keyspace.Put(ctx, key, value)) }

func (s kvorumStore) putAll(keys []string, value []byte) {
	puts := make([]kvorum.Op, len(keys))
	for i, key := range keys {
		puts[i] = kvorum.OpPut(key, value)
	}
	must(s.keyspace.Batch(ctx, puts...))
}

func (s kvorumStore) putExpiring(key string, ttl time.Duration) {
	must(s.keyspace.Put(ctx, key, nil, kvorum.TTL(ttl)))
}

func (s kvorumStore) get(key string) { must(s.keyspace.Get(ctx, key)) }

func (s kvorumStore) transfer(from, to string) {
	check(s.keyspace.Transact(ctx, func(tx *kvorum.Tx) error {
		one, other := must(tx.Get(from)), must(tx.Get(to))
		tx.Put(from, other)
		tx.Put(to, one)
		return nil
	}))
}

func (s kvorumStore) newLock(key string) func() func() {
	return func() func() {
		lock := must(s.keyspace.Lock(ctx, key, 15*time.Second))
		return func() { check(lock.Unlock()) }
	}
}

func (s kvorumStore) watch(ctx context.Context, prefix string) <-chan struct{} {
	events, changed := must(s.keyspace.Watch(ctx, kvorum.WatchOptions{Prefix: prefix})), make(chan struct{}, 1)
	go func() {
		for _, err := range events {
			if ctx.Err() != nil {
				return
			}
			check(err)
			changed <- struct{}{}
		}
	}()
	return changed
}

func (s kvorumStore) list(prefix string) (keys int) {
	for event, err := range must(s.keyspace.Watch(ctx, kvorum.WatchOptions{Prefix: prefix, From: kvorum.FromStart})) {
		check(err)
		if event.Type == kvorum.EventListed {
			break
		}
		if event.Type == kvorum.EventPut {
			keys++
		}
	}
	return keys
}

func (s kvorumStore) scan(prefix string) (keys int) {
	for _, err := range s.keyspace.Scan(ctx, kvorum.Range{Prefix: prefix}) {
		check(err)
		keys++
	}
	return keys
}

func (s kvorumStore) count(prefix string) int {
	return s.request(http.MethodGet, "count=true&prefix="+prefix, "count")
}

func (s kvorumStore) deleteAll(prefix string) int {
	return s.request(http.MethodDelete, "prefix="+prefix, "deleted")
}

// request returns a number of the first line of the answer.
func (s kvorumStore) request(method, query, member string) int {
	response := must(http.DefaultClient.Do(must(http.NewRequest(method, s.url+"?timeout=60s&"+query, nil))))
	defer response.Body.Close()
	var line map[string]any
	check(json.NewDecoder(response.Body).Decode(&line))
	number, ok := line[member].(float64)
	if !ok {
		log.Panicf("%s %s: %v", method, query, line)
	}
	return int(number)
}
