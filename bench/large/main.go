// The load of bench/run large and bench/run standby.
//
//	large fill   URLS KEYS BYTES        writes all keys, and repeats a put that fails
//	large steady URLS KEYS BYTES RATE   RATE puts and as many gets a second, of which none is repeated. For each line of its input it
//	                                    prints, as JSON, what they have met since the last one. It ends with its input
//	large retrying URLS KEYS BYTES RATE   as steady, through the Go client, which repeats a request until its timeout
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

func main() {
	if len(os.Args) < 5 {
		log.Fatal("usage: large fill|steady|retrying URLS KEYS BYTES [RATE]")
	}
	keyspace := newStore(strings.Split(os.Args[2], ","), number(3), number(4))
	switch os.Args[1] {
	case "fill":
		fill(keyspace)
	case "steady":
		steady(keyspace.keys, number(5), keyspace.put, keyspace.get)
	case "retrying":
		steady(keyspace.keys, number(5), retryingCalls(keyspace)...)
	default:
		log.Fatalf("there is no load '%s'", os.Args[1])
	}
}

func number(argument int) int {
	n, err := strconv.Atoi(os.Args[argument])
	if err != nil || n < 1 {
		log.Fatalf("'%s' is no positive number", os.Args[argument])
	}
	return n
}

// fill writes small values in batches, as an import does: millions of single puts would take hours.
func fill(keyspace store) {
	connections, batch, write := 64, 1, func(key, _ int) string { return keyspace.put(key) }
	if keyspace.size <= 1024 {
		connections, batch, write = 4, 1000, keyspace.putAll
	}
	var next atomic.Int64
	take := func() int { return int(next.Add(int64(batch))) - batch }
	var writers sync.WaitGroup
	for range connections {
		writers.Go(func() {
			for first := take(); first < keyspace.keys; first = take() {
				repeat(func() string { return write(first, min(first+batch, keyspace.keys)) })
			}
		})
	}
	writers.Wait()
}

func repeat(write func() string) {
	deadline := time.Now().Add(time.Minute)
	for failure := write(); failure != ""; failure = write() {
		if time.Now().After(deadline) {
			log.Fatalf("a write has failed for a minute: %s", failure)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// tally has what the requests have met since its last report.
type tally struct {
	lock   sync.Mutex
	times  []time.Duration
	failed map[string]int
}

func (t *tally) add(took time.Duration, failure string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.times = append(t.times, took)
	if failure != "" {
		t.failed[failure]++
	}
}

func (t *tally) report() map[string]any {
	t.lock.Lock()
	defer t.lock.Unlock()
	times, failed := append(t.times, 0), t.failed
	t.times, t.failed = nil, map[string]int{}
	slices.Sort(times)
	millis := func(percent int) float64 { return float64(times[(len(times)-1)*percent/100].Microseconds()) / 1000 }
	return map[string]any{"p99": millis(99), "longest": millis(100), "failed": failed}
}

func steady(keys, rate int, requests ...func(key int) string) {
	met := &tally{failed: map[string]int{}}
	go func() {
		underWay := make(chan struct{}, 1000)
		for range time.Tick(time.Second / time.Duration(rate)) {
			for _, request := range requests {
				underWay <- struct{}{}
				go func() {
					begun := time.Now()
					failure := request(rand.IntN(keys))
					met.add(time.Since(begun), failure)
					<-underWay
				}()
			}
		}
	}()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if err := json.NewEncoder(os.Stdout).Encode(met.report()); err != nil {
			log.Fatal(err)
		}
	}
}
