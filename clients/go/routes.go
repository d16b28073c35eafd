package kvorum

import (
	"cmp"
	"context"
	"encoding/binary"
	"math/bits"
	"net/http"
	"slices"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A client asks for the routes after so many calls, but not more often than once in the interval.
	routesAfterCalls = 100
	routesInterval   = 5 * time.Second
	routesTimeout    = time.Second
)

// routes know the shards of a keyspace, and which endpoint leads each. Outdated routes cost only time,
// because any node takes any request, and a batch may have keys of several shards.
type routes struct {
	calls      atomic.Int64
	refreshing sync.Mutex
	shards     atomic.Pointer[[]shard] // in the order of their hashes
}

type shard struct {
	hashFrom, hashTo int64
	leader           *endpoint // nil if it isn't known
	reads, writes    *lane
}

// unknownShard stands for the shard of a key that the routes don't cover. It has no leader and no lanes.
var unknownShard = &shard{}

func (s *shard) laneOf(op Op) *lane {
	if op.isWrite() {
		return s.writes
	}
	return s.reads
}

// shardOf counts a call, and refreshes the routes of a busy client in the background.
func (k *Keyspace) shardOf(key string) *shard {
	if k.routes.calls.Add(1)%routesAfterCalls == 0 && k.gainsByRoutes() && k.routes.refreshing.TryLock() {
		go func() {
			k.refreshRoutes()
			time.AfterFunc(routesInterval, k.routes.refreshing.Unlock)
		}()
	}
	if shards := k.routes.shards.Load(); shards != nil {
		return findShard(*shards, int64(partitionHash(key)))
	}
	return unknownShard
}

// gainsByRoutes reports whether there is a choice of endpoints, or there are concurrent calls to join.
func (k *Keyspace) gainsByRoutes() bool {
	return len(k.client.pool.endpoints) > 1 || k.client.joining != nil && len(k.client.calls) > 0
}

func findShard(shards []shard, hash int64) *shard {
	at := sort.Search(len(shards), func(i int) bool { return hash < shards[i].hashTo })
	if at == len(shards) || hash < shards[at].hashFrom {
		return unknownShard
	}
	return &shards[at]
}

// refreshRoutes takes the shards from the first endpoint that answers, and asks each endpoint which of
// them it leads. If none answers, the routes stay as they are.
func (k *Keyspace) refreshRoutes() {
	var shards []shard
	for _, e := range k.client.pool.endpoints {
		rows := k.askForRoutes(e)
		if len(rows) == 0 {
			continue
		}
		node, described := rows[0].Node, rows[1:]
		if shards == nil {
			shards = k.newShards(described)
		}
		for _, r := range described {
			if found := findShard(shards, r.HashFrom); found != unknownShard && r.Leader == node {
				found.leader = e
			}
		}
	}
	if shards != nil {
		k.routes.shards.Store(&shards)
	}
}

// askForRoutes returns no rows if the endpoint fails, or if the client is closed.
func (k *Keyspace) askForRoutes(e *endpoint) (rows []row) {
	if k.client.isClosed() {
		return nil
	}
	x := exchange{
		client:        k.client,
		endpoint:      e,
		token:         k.client.token(reloadInterval),
		deadline:      time.Now().Add(routesTimeout),
		maxConnecting: routesTimeout,
		maxSilence:    routesTimeout,
		request: request{
			method: http.MethodGet,
			path:   "/kv/" + k.name,
			query:  []string{"routes=true"},
			read: func(a *answer) (failure *Error) {
				rows, failure = a.rows(1)
				return failure
			},
		},
	}
	if x.run(context.Background()) != nil {
		return nil
	}
	return rows
}

// newShards keeps the lanes of the shards that have not changed.
func (k *Keyspace) newShards(described []row) (shards []shard) {
	var former []shard
	if known := k.routes.shards.Load(); known != nil {
		former = *known
	}
	for _, r := range described {
		next := shard{hashFrom: r.HashFrom, hashTo: r.HashTo, reads: &lane{keyspace: k}, writes: &lane{keyspace: k}}
		if same := findShard(former, r.HashFrom); same != unknownShard && same.hashFrom == r.HashFrom && same.hashTo == r.HashTo {
			next.reads, next.writes = same.reads, same.writes
		}
		shards = append(shards, next)
	}
	slices.SortFunc(shards, func(a, b shard) int { return cmp.Compare(a.hashFrom, b.hashFrom) })
	return shards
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
