package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	groups = 100
	// With a watch of all changes, so many keys are overwritten.
	overwrittenKeys = 1000
)

// Writes at a constant rate while clients watch, each a hundredth of the keys, and measures the time from the answer to a put until a
// watching client has the change.
type watching struct {
	mutex     sync.Mutex
	answered  map[string]time.Time
	arrived   map[string][]time.Time
	connected atomic.Int32
	failed    atomic.Pointer[string]
}

func (w *watching) fail(what string) { w.failed.CompareAndSwap(nil, &what) }

// The URL of a keyspace's keys, as http://127.0.0.1:8081/kv/default.
func (w *watching) watch(base, query string) {
	response, err := http.Get(strings.Replace(base, "/kv/", "/watch/", 1) + query)
	if err != nil {
		w.fail(err.Error())
		return
	}
	defer response.Body.Close()
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, 1<<20)
	for first := true; lines.Scan(); first = false {
		if first {
			w.connected.Add(1)
		}
		data, ok := strings.CutPrefix(lines.Text(), "data: ")
		if !ok {
			continue
		}
		var change struct{ Value string }
		if json.Unmarshal([]byte(data), &change) == nil {
			w.arrive(change.Value)
		}
	}
	w.fail("a watch has ended: " + response.Status)
}

func (w *watching) watchEtcd(c etcd) {
	for response := range c.kv.Watch(context.Background(), "w", clientv3.WithPrefix(), clientv3.WithCreatedNotify()) {
		if response.Created {
			w.connected.Add(1)
		}
		for _, event := range response.Events {
			w.arrive(string(event.Kv.Value))
		}
	}
	w.fail("etcd's watch has ended")
}

func (w *watching) arrive(value string) {
	now := time.Now()
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.arrived[value] = append(w.arrived[value], now)
}

// Returns the latencies of all changes to all clients that should have them, and when the puts began. With a count of 0, one client
// watches all changes.
func measureWatches(clients []client, base string, count, rate int, duration time.Duration) (tally, time.Time) {
	w := &watching{answered: map[string]time.Time{}, arrived: map[string][]time.Time{}}
	total := int(duration.Seconds() * float64(rate))
	keys, receivers := total, count/groups
	for i := range count {
		go w.watch(base, fmt.Sprintf("?prefix=w%02d/", i%groups))
	}
	if count == 0 {
		count, keys, receivers = 1, overwrittenKeys, 1
		if c, isEtcd := clients[0].(etcd); isEtcd {
			go w.watchEtcd(c)
		} else {
			go w.watch(base, "?changes=all")
		}
	}
	for begun := time.Now(); int(w.connected.Load()) < count && w.failed.Load() == nil && time.Since(begun) < time.Minute; {
		time.Sleep(10 * time.Millisecond)
	}
	var mine tally
	var errors atomic.Int32
	var all sync.WaitGroup
	begin := time.Now()
	for i, c := range clients {
		all.Go(func() {
			for n := i; n < total; n += len(clients) {
				time.Sleep(time.Until(begin.Add(time.Duration(n) * time.Second / time.Duration(rate))))
				value := fmt.Sprint(n)
				if err := c.put(fmt.Sprintf("w%02d/%d", n%groups, n%keys), value); err != nil {
					errors.Add(1)
					w.fail(err.Error())
					continue
				}
				now := time.Now()
				w.mutex.Lock()
				w.answered[value] = now
				w.mutex.Unlock()
			}
		})
	}
	all.Wait()
	mine.ended = time.Now()
	time.Sleep(2 * time.Second) // for the last changes
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for value, answered := range w.answered {
		for _, arrived := range w.arrived[value] {
			mine.latencies = append(mine.latencies, max(0, arrived.Sub(answered)))
		}
		if missing := receivers - len(w.arrived[value]); missing > 0 {
			errors.Add(int32(missing))
			w.fail(fmt.Sprintf("%d clients were not told of change %s", missing, value))
		}
	}
	mine.errors = int(errors.Load())
	if why := w.failed.Load(); why != nil {
		mine.lastError = *why
		mine.errors = max(1, mine.errors)
	}
	return mine, begin
}
