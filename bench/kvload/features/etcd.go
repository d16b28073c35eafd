package main

import (
	"context"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

type etcdStore struct{ client *etcd.Client }

func connectEtcd(endpoints []string) store {
	return etcdStore{must(etcd.New(etcd.Config{Endpoints: endpoints}))}
}

func (s etcdStore) put(key string, value []byte) { must(s.client.Put(ctx, key, string(value))) }

func (s etcdStore) putAll(keys []string, value []byte) {
	puts := make([]etcd.Op, len(keys))
	for i, key := range keys {
		puts[i] = etcd.OpPut(key, string(value))
	}
	must(s.client.Txn(ctx).Then(puts...).Commit())
}

func (s etcdStore) putExpiring(key string, ttl time.Duration) {
	must(s.client.Put(ctx, key, "", etcd.WithLease(must(s.client.Grant(ctx, int64(ttl.Seconds()))).ID)))
}

func (s etcdStore) get(key string) { must(s.client.Get(ctx, key)) }

// transfer doesn't use the default isolation, whose reads fail at a member that is behind.
func (s etcdStore) transfer(from, to string) {
	must(concurrency.NewSTM(s.client, func(tx concurrency.STM) error {
		one, other := tx.Get(from), tx.Get(to)
		tx.Put(from, other)
		tx.Put(to, one)
		return nil
	}, concurrency.WithIsolation(concurrency.RepeatableReads)))
}

func (s etcdStore) newLock(key string) func() func() {
	mutex := concurrency.NewMutex(must(concurrency.NewSession(s.client)), key)
	return func() func() {
		check(mutex.Lock(ctx))
		return func() { check(mutex.Unlock(ctx)) }
	}
}

func (s etcdStore) watch(ctx context.Context, prefix string) <-chan struct{} {
	responses, changed := s.client.Watch(ctx, prefix, etcd.WithPrefix(), etcd.WithCreatedNotify()), make(chan struct{}, 1)
	<-responses
	go func() {
		for response := range responses {
			for range response.Events {
				changed <- struct{}{}
			}
		}
	}()
	return changed
}

func (s etcdStore) list(prefix string) int { return s.scan(prefix) }

// scan asks for all keys in one response, which is etcd's fastest way.
func (s etcdStore) scan(prefix string) int {
	return len(must(s.client.Get(ctx, prefix, etcd.WithPrefix())).Kvs)
}

func (s etcdStore) count(prefix string) int {
	return int(must(s.client.Get(ctx, prefix, etcd.WithPrefix(), etcd.WithCountOnly())).Count)
}

func (s etcdStore) deleteAll(prefix string) int {
	return int(must(s.client.Delete(ctx, prefix, etcd.WithPrefix())).Deleted)
}
