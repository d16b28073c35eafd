package main

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"
)

const (
	watchedKeys   = 10
	watchesPerKey = 9
)

// A load takes steps at a constant rate. Worker w of n takes the steps w, w+n, w+2n and so on.
type load struct {
	name               string
	perSecond, workers int
	step               func(s session, n int)
}

// The loads of the endurance benchmark. They write 3 MiB a second to some 90 MiB of live data. The number of keys of a load is a
// multiple of its workers, so that each key has one writer.
var loads = []load{
	{"overwrites", 60, 10, func(s session, n int) { s.putAndGet(fmt.Sprint("default/over/", n%4000), 8<<10) }},
	{"ttl", 30, 5, func(s session, n int) {
		s.send("PUT", fmt.Sprintf("default/session/%d?ttl=30s", n), noise(200), 201)
	}},
	{"queue", 10, 5, func(s session, n int) {
		queue := fmt.Sprintf("queue/%d/", s.worker)
		job := fmt.Sprintf("%s%09d", queue, n)
		s.send("PUT", "default/"+job, noise(200), 201)
		if first, ok := s.send("GET", "default?limit=1&prefix="+queue, nil, 200); ok && !bytes.Contains(first, []byte(job)) {
			s.answers.unexpected(s.load, "wrong job", job)
		}
		s.send("DELETE", "default/"+job, nil, 200, 204)
	}},
	// Records live for 10 minutes, so a node ends up with 12,000.
	{"idempotent", 20, 5, func(s session, n int) {
		s.idempotencyKey = fmt.Sprint("request-", n)
		s.send("PUT", fmt.Sprint("default/order/", n%1000), noise(200), 200, 201)
	}},
	{"watched", 10, 5, func(s session, n int) { s.putWatched(n%watchedKeys, fmt.Sprint(n)) }},
	{"large", 4, 2, func(s session, n int) { s.putAndGet(fmt.Sprint("default/large/", n%96), (1+n%4)<<18) }},
	{"transfers", 10, 5, func(s session, _ int) {
		pair := anyKeys(2, 100)
		s.send("POST", "bank?atomic=true", transferLines(pair[0], pair[1]), 200)
	}},
	{"leaderless", 15, 5, func(s session, n int) { s.putAndGet(fmt.Sprint("carts/", n%1000), 1<<10) }},
	{"memory", 15, 5, func(s session, n int) { s.putAndGet(fmt.Sprint("cache/", n%1000), 1<<10) }},
}

// Bytes that no engine can compress.
func noise(size int) []byte {
	value := make([]byte, size)
	rand.Read(value)
	return value
}

// Takes steps until the end, through one node after the other. A load that falls behind by a tenth has failed.
func (l load) run(endpoints []string, counted *answers, begin time.Time, duration time.Duration) {
	due := int(duration.Seconds()) * l.perSecond
	var taken atomic.Int64
	var all sync.WaitGroup
	for worker := range l.workers {
		all.Go(func() {
			for n := worker; n < due && time.Since(begin) < duration; n += l.workers {
				time.Sleep(time.Until(begin.Add(time.Duration(n) * time.Second / time.Duration(l.perSecond))))
				l.step(session{load: l.name, worker: worker, endpoint: endpoints[n%len(endpoints)], answers: counted}, n)
				taken.Add(1)
			}
		})
	}
	all.Wait()
	if int(taken.Load()) < due*9/10 {
		counted.unexpected(l.name, "too slow", fmt.Sprintf("%d of %d steps", taken.Load(), due))
	}
}

// A session sends the requests of one step.
type session struct {
	load, endpoint, idempotencyKey string
	worker                         int
	answers                        *answers
}

var withoutRetries = fasthttp.Client{MaxIdemponentCallAttempts: 1}

// Counts the answer, and returns its body and whether its status is one of the expected.
func (s session) send(method, path string, body []byte, expected ...int) ([]byte, bool) {
	var request fasthttp.Request
	var response fasthttp.Response
	request.SetRequestURI(s.endpoint + "/kv/" + path)
	request.Header.SetMethod(method)
	if s.idempotencyKey != "" {
		request.Header.Set("Idempotency-Key", s.idempotencyKey)
	}
	request.SetBodyRaw(body)
	s.answers.requests.Add(1)
	if err := withoutRetries.DoTimeout(&request, &response, timeout); err != nil {
		s.answers.unexpected(s.load, "no answer", err.Error())
		return nil, false
	}
	status := fmt.Sprint(response.StatusCode())
	if !slices.Contains(expected, response.StatusCode()) {
		s.answers.unexpected(s.load, status, fmt.Sprintf("%s %s: %.300s", method, path, response.Body()))
		return nil, false
	}
	s.answers.count(s.load, status)
	s.answers.writtenBytes.Add(int64(len(body)))
	return response.Body(), true
}

func (s session) putAndGet(path string, size int) {
	value := noise(size)
	if _, ok := s.send("PUT", path, value, 200, 201, 204); !ok {
		return
	}
	if read, ok := s.send("GET", path, nil, 200); ok && !bytes.Equal(read, value) {
		s.answers.unexpected(s.load, "wrong value", path)
	}
}

func (s session) putWatched(key int, value string) {
	s.send("PUT", fmt.Sprint("default/watched/", key), []byte(value), 200, 201)
}

// Counts the changes of a key until it has the value "last".
func watchUntilLast(endpoint string, key int, counted *answers, patience time.Duration) {
	client := http.Client{Timeout: patience}
	response, err := client.Get(fmt.Sprint(endpoint, "/watch/default?prefix=watched/", key))
	if err != nil {
		counted.unexpected("watches", "no answer", err.Error())
		return
	}
	defer response.Body.Close()
	if response.StatusCode != 200 {
		problem, _ := io.ReadAll(response.Body) // the status is the failure
		counted.unexpected("watches", fmt.Sprint(response.StatusCode), string(problem))
		return
	}
	counted.count("watches", "200")
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		if strings.Contains(lines.Text(), `"value":"last"`) {
			return
		}
		if strings.Contains(lines.Text(), `"type":"put"`) {
			counted.count("watches", "changes")
		}
	}
	counted.unexpected("watches", "ended", fmt.Sprint("before the last change; error: ", lines.Err()))
}

// Runs all loads and watches together.
func runMix(endpoints []string, counted *answers, begin time.Time, duration time.Duration) {
	var watches, writers sync.WaitGroup
	for i := range watchedKeys * watchesPerKey {
		watches.Go(func() { watchUntilLast(endpoints[i%len(endpoints)], i%watchedKeys, counted, duration+4*timeout) })
	}
	for _, each := range loads {
		writers.Go(func() { each.run(endpoints, counted, begin, duration) })
	}
	writers.Wait()
	for key := range watchedKeys {
		session{load: "watched", endpoint: endpoints[0], answers: counted}.putWatched(key, "last")
	}
	watches.Wait()
}
