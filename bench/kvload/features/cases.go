package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"slices"
	"strings"
	"sync"
	"time"
)

func values(s store, _ func() store) map[string]figures {
	found := map[string]figures{}
	for name, size := range map[string]int{"100kb": 100_000, "1mib": 1 << 20} {
		value := make([]byte, size)
		rand.Read(value)
		times := 30_000_000 / size
		found["put-"+name] = medianOf(times, timed(func() { s.put(name, value) }))
		found["get-"+name] = medianOf(times, timed(func() { s.get(name) }))
	}
	return found
}

// transact reads two keys and writes both.
func transact(s store, _ func() store) map[string]figures {
	s.putAll([]string{"ada", "bob"}, []byte("1"))
	return map[string]figures{"transact": medianOf(500, timed(func() { s.transfer("ada", "bob") }))}
}

// watchDelay lasts from the start of a put until its event has arrived.
func watchDelay(s store, _ func() store) map[string]figures {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	events := s.watch(watching, "watched")
	return map[string]figures{"watch": medianOf(400, func() time.Duration {
		time.Sleep(5 * time.Millisecond)
		return timed(func() { s.put("watched", []byte("v")); <-events })()
	})}
}

// expiryDelay lasts from the end of a TTL until its event has arrived.
func expiryDelay(s store, _ func() store) map[string]figures {
	const ttl = 2 * time.Second // the least of etcd
	watching, stop := context.WithCancel(ctx)
	defer stop()
	events := s.watch(watching, "expiring")
	return map[string]figures{"expiry": medianOf(1, func() time.Duration {
		return timed(func() { s.putExpiring("expiring", ttl); <-events; <-events })() - ttl
	})}
}

// contendedLock lets each of 32 workers hold a lock for 2 ms, and ask again after 100 ms.
func contendedLock(_ store, connect func() store) map[string]figures {
	turns, longestWaits := make([]int, 32), make([]time.Duration, 32)
	locks := make([]func() func(), len(turns))
	for i := range locks {
		locks[i] = connect().newLock("contended")
		locks[i]()() // opens its connections
	}
	time.Sleep(2 * time.Second) // until the stores are at rest again
	end := time.Now().Add(*duration)
	var workers sync.WaitGroup
	for i, lock := range locks {
		workers.Go(func() {
			for began := time.Now(); began.Before(end); began = time.Now() {
				unlock := lock()
				longestWaits[i] = max(longestWaits[i], time.Since(began))
				if time.Now().Before(end) {
					turns[i]++
				}
				time.Sleep(2 * time.Millisecond)
				unlock()
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	workers.Wait()
	sum := 0.0
	for _, each := range turns {
		sum += float64(each)
	}
	return map[string]figures{"contended-lock": {
		"perSecond":     sum / duration.Seconds(),
		"longestWaitMs": 1000 * slices.Max(longestWaits).Seconds(),
		"leastShare":    float64(slices.Min(turns)*len(turns)) / sum,
	}}
}

// handOver lasts from the start of a release until the only waiter has the lock.
func handOver(s store, connect func() store) map[string]figures {
	holder, waiter := s.newLock("handed"), connect().newLock("handed")
	return map[string]figures{"hand-over": medianOf(15, func() time.Duration {
		unlock, taken := holder(), make(chan time.Time)
		go func() {
			free := waiter()
			at := time.Now()
			free()
			taken <- at
		}()
		time.Sleep(200 * time.Millisecond)
		released := time.Now()
		unlock()
		return (<-taken).Sub(released)
	})}
}

func largeRange(s store, _ func() store) map[string]figures {
	prefix := rand.Text()[:8] + "/"
	keys := make([]string, *keyCount)
	for i := range keys {
		keys[i] = fmt.Sprintf("%s%07d", prefix, i)
	}
	var writers sync.WaitGroup
	for part := range slices.Chunk(keys, len(keys)/16+1) {
		writers.Go(func() {
			for some := range slices.Chunk(part, 125) { // etcd takes 128 at most
				s.putAll(some, []byte(strings.Repeat(rand.Text(), 5)[:128]))
			}
		})
	}
	writers.Wait()
	time.Sleep(2 * time.Second) // until the stores are at rest again
	ofAllKeys := func(times int, work func(string) int) figures {
		return medianOf(times, timed(func() {
			if found := work(prefix); found != len(keys) {
				log.Panicf("%d keys of %d", found, len(keys))
			}
		}))
	}
	found := map[string]figures{"count": ofAllKeys(3, s.count), "scan-all": ofAllKeys(1, s.scan), "first-list": ofAllKeys(1, s.list)}
	found["delete"] = ofAllKeys(1, s.deleteAll)
	return found
}
