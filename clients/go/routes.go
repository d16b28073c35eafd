package kvorum

import (
	"context"
	"encoding/binary"
	"math/bits"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// routes know which endpoint leads each shard of a keyspace. Outdated ones cost only a hop.
type routes struct {
	calls      atomic.Int64
	refreshing sync.Mutex
	shards     atomic.Pointer[[]route]
}

type route struct {
	hashFrom, hashTo int64
	leader           *endpoint
}

// leaderOf returns nil if the leader isn't known. Only a busy client with several endpoints asks.
func (k *Keyspace) leaderOf(key string) *endpoint {
	if len(k.client.pool.endpoints) > 1 && k.routes.calls.Add(1)%100 == 0 && k.routes.refreshing.TryLock() {
		go k.refreshRoutes()
	}
	if shards := k.routes.shards.Load(); shards != nil {
		hash := int64(partitionHash(key))
		for _, shard := range *shards {
			if shard.hashFrom <= hash && hash < shard.hashTo {
				return shard.leader
			}
		}
	}
	return nil
}

// An endpoint that doesn't answer leads nothing.
func (k *Keyspace) refreshRoutes() {
	var shards []route
	for _, e := range k.client.pool.endpoints {
		c := &call{method: http.MethodGet, path: "/kv/" + k.name, query: "routes=true&", maxSilence: time.Second}
		c.deadline = time.Now().Add(c.maxSilence)
		c.read = func(a *answer) *Error {
			rows, failure := a.rows(1)
			for _, r := range rows {
				if r.Leader == rows[0].Node {
					shards = append(shards, route{r.HashFrom, r.HashTo, e})
				}
			}
			return failure
		}
		k.client.attempt(context.Background(), c, e, k.client.token.get(reloadInterval))
	}
	k.routes.shards.Store(&shards)
	time.AfterFunc(5*time.Second, k.routes.refreshing.Unlock)
}

// partitionHash is MurmurHash3 x86-32 of the key's hash tag, or of the whole key.
func partitionHash(key string) (hash uint32) {
	_, rest, _ := strings.Cut(key, "{")
	if tag, _, ok := strings.Cut(rest, "}"); ok && tag != "" {
		key = tag
	}
	for at := 0; at < len(key); at += 4 {
		var block [4]byte
		size := copy(block[:], key[at:])
		hash ^= bits.RotateLeft32(binary.LittleEndian.Uint32(block[:])*0xcc9e2d51, 15) * 0x1b873593
		if size == 4 {
			hash = bits.RotateLeft32(hash, 13)*5 + 0xe6546b64
		}
	}
	hash ^= uint32(len(key))
	hash = (hash ^ hash>>16) * 0x85ebca6b
	hash = (hash ^ hash>>13) * 0xc2b2ae35
	return hash ^ hash>>16
}
