// Command features times what a store does besides puts and gets, with Kvorum's Go client and with etcd's in turns.
// It prints a line of JSON for each round of each case. The names of etcd's lines end with "-etcd".
//
//	features -kvorum URL,... -etcd HOST:PORT,... [CASE]...
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"
	"slices"
	"strings"
	"time"
)

var (
	kvorumEndpoints = flag.String("kvorum", "", "the client URLs of the nodes; their keyspace default needs a history")
	etcdEndpoints   = flag.String("etcd", "", "the client addresses of the members")
	rounds          = flag.Int("rounds", 3, "of each case, after one that doesn't count")
	duration        = flag.Duration("duration", 6*time.Second, "of a round of contended locks")
	keyCount        = flag.Int("keys", 200_000, "in the large range")
	ctx             = context.Background()
)

// A store is one client of Kvorum or etcd. Its methods end the program if they fail.
type store interface {
	put(key string, value []byte)
	putAll(keys []string, value []byte)
	putExpiring(key string, ttl time.Duration)
	get(key string)
	transfer(from, to string)
	// newLock returns a function that waits for the lock, and returns the function that frees it.
	newLock(key string) func() (unlock func())
	// watch reports each change under a prefix until its context ends.
	watch(ctx context.Context, prefix string) <-chan struct{}
	// list is how a watch begins that needs all keys. It and the next three return the number of keys.
	list(prefix string) int
	scan(prefix string) int
	count(prefix string) int
	deleteAll(prefix string) int
}

type figures map[string]float64

// A feature is measured on a store, and may connect further clients. Its figures have the names of their cases.
type feature struct {
	name    string
	measure func(s store, connect func() store) map[string]figures
}

var features = []feature{
	{"values", values}, {"transact", transact}, {"watch", watchDelay}, {"expiry", expiryDelay},
	{"contended-lock", contendedLock}, {"hand-over", handOver}, {"range", largeRange},
}

func main() {
	flag.Parse()
	systems := []struct {
		suffix  string
		connect func() store
	}{
		{"", func() store { return connectKvorum(strings.Split(*kvorumEndpoints, ",")) }},
		{"-etcd", func() store { return connectEtcd(strings.Split(*etcdEndpoints, ",")) }},
	}
	clients := []store{systems[0].connect(), systems[1].connect()}
	out := json.NewEncoder(os.Stdout)
	for _, each := range features {
		if flag.NArg() > 0 && !slices.Contains(flag.Args(), each.name) {
			continue
		}
		for round := range *rounds + 1 {
			for i, system := range systems {
				for name, found := range each.measure(clients[i], system.connect) {
					if round > 0 {
						check(out.Encode(map[string]any{"name": name + system.suffix, "figures": found}))
					}
				}
			}
		}
	}
}

// medianOf runs a step so many times. The step returns the time that counts.
func medianOf(times int, step func() time.Duration) figures {
	all := make([]time.Duration, times)
	for i := range all {
		all[i] = step()
	}
	slices.Sort(all)
	median := all[times/2].Seconds()
	return figures{"ms": 1000 * median, "perSecond": 1 / median}
}

func timed(work func()) func() time.Duration {
	return func() time.Duration {
		began := time.Now()
		work()
		return time.Since(began)
	}
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
