// Command kvload drives Kvorum or etcd with a closed loop of connections and prints one line of figures, so that both can be
// measured in one run by the same client.
//
//	kvload -op put  http://127.0.0.1:8081/kv/default,http://127.0.0.1:8082/kv/default
//	kvload -op txn -batch 128 etcd://127.0.0.1:2379,127.0.0.1:2380
//
// Every connection has one request in flight. Keys are drawn evenly. A txn writes -batch keys: with etcd as one transaction, with
// Kvorum as one batch; -atomic makes that one transaction, too. A transfer is an atomic batch of two adds, or a transaction of
// etcd's concurrency.STM, and counts as one key. With -joined, puts and gets go in batches as the Java client sends them.
//
// For a closed cluster, KVORUM_TOKEN_FILE names the file of a token, and SSL_CERT_FILE that of the CA.
package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/valyala/fasthttp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const timeout = 10 * time.Second

// A client has one connection, and one request in flight.
type client interface {
	put(key, value string) error
	get(key string) error
	txn(keys []string, value string) error
	transfer(from, to string) error
	scan(start, end string) (rows int, err error)
}

type kvorum struct {
	base, query string
	members     string // further ones of each line of a batch
	token       string
	writer      string // its id, if writes name one
	sequence    int64
	http        *fasthttp.HostClient
}

func (c *kvorum) send(method, path string, body []byte) ([]byte, error) {
	request, response := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
	defer fasthttp.ReleaseRequest(request)
	defer fasthttp.ReleaseResponse(response)
	query := c.query
	if c.writer != "" && method != "GET" {
		c.sequence++
		query = "?writer=" + c.writer + "." + strconv.FormatInt(c.sequence, 10) + strings.Replace(query, "?", "&", 1)
	}
	request.SetRequestURI(c.base + path + query)
	request.Header.SetMethod(method)
	if c.token != "" {
		request.Header.Set("Authorization", c.token)
	}
	request.SetBodyRaw(body)
	if err := c.http.DoTimeout(request, response, timeout); err != nil {
		return nil, err
	}
	if status := response.StatusCode(); status >= 300 {
		return nil, fmt.Errorf("status %d: %.100s", status, response.Body())
	}
	return bytes.Clone(response.Body()), nil
}

func (c *kvorum) put(key, value string) error {
	_, err := c.send("PUT", "/"+key, []byte(value))
	return err
}

func (c *kvorum) get(key string) error {
	_, err := c.send("GET", "/"+key, nil)
	return err
}

var failedLine = regexp.MustCompile(`(?m)^\{"status":[45].*`)

func (c *kvorum) txn(keys []string, value string) error {
	var lines bytes.Buffer
	for _, key := range keys {
		fmt.Fprintf(&lines, "{\"key\":%q,\"value\":%q%s}\n", key, value, c.members)
	}
	return c.batch(lines.Bytes())
}

func (c *kvorum) batch(lines []byte) error {
	answer, err := c.send("POST", "", lines)
	if err == nil && !bytes.HasSuffix(answer, []byte("\"failed\":0}\n")) {
		err = fmt.Errorf("some lines failed, the first with %s", failedLine.Find(answer))
	}
	return err
}

type etcd struct{ kv *clientv3.Client }

func (c etcd) put(key, value string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	_, err := c.kv.Put(ctx, key, value)
	return err
}

func (c etcd) get(key string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	_, err := c.kv.Get(ctx, key)
	return err
}

func (c etcd) txn(keys []string, value string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	operations := make([]clientv3.Op, len(keys))
	for i, key := range keys {
		operations[i] = clientv3.OpPut(key, value)
	}
	_, err := c.kv.Txn(ctx).Then(operations...).Commit()
	return err
}

func dial(target, query string, connections int, writers bool) ([]client, error) {
	clients := make([]client, connections)
	if hosts, ok := strings.CutPrefix(target, "etcd://"); ok {
		endpoints := strings.Split(hosts, ",")
		shared := make([]*clientv3.Client, min(connections, 16)) // as etcd's own benchmark shares its transports
		for i := range shared {
			config := clientv3.Config{Endpoints: endpoints[i%len(endpoints):][:1], DialTimeout: timeout, Logger: zap.NewNop()}
			made, err := clientv3.New(config)
			if err != nil {
				return nil, err
			}
			shared[i] = made
		}
		for i := range clients {
			clients[i] = etcd{shared[i%len(shared)]}
		}
		return clients, nil
	}
	token := ""
	if file := os.Getenv("KVORUM_TOKEN_FILE"); file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		token = "Bearer " + strings.TrimSpace(string(text))
	}
	bases := strings.Split(target, ",")
	for i := range clients {
		base := bases[i%len(bases)]
		uri := fasthttp.AcquireURI()
		if err := uri.Parse(nil, []byte(base)); err != nil {
			return nil, err
		}
		connection := &fasthttp.HostClient{Addr: string(uri.Host()), IsTLS: string(uri.Scheme()) == "https", MaxConns: 1, MaxIdemponentCallAttempts: 1}
		ours := &kvorum{base: base, query: query, token: token, http: connection}
		if writers {
			ours.writer = writerID()
		}
		clients[i] = ours
	}
	return clients, nil
}

func writerID() string {
	id := binary.LittleEndian.AppendUint64(nil, rand.Uint64())
	return base64.RawURLEncoding.EncodeToString(binary.LittleEndian.AppendUint64(id, rand.Uint64()))
}

// The measurements of one connection.
type tally struct {
	keys        int // of the requests that have a latency
	carriedOver int // keys of a request that began in the warm-up and ended after it: they count for the processor time alone
	ended       time.Time
	latencies   []time.Duration
	errors      int
	lastError   string
}

func main() {
	op := flag.String("op", "put", "put, get, txn, scan, or transfer among -keys accounts")
	connections := flag.Int("connections", 64, "each has one request in flight")
	duration := flag.Duration("duration", 10*time.Second, "how long to measure")
	warmup := flag.Duration("warmup", 3*time.Second, "how long to run before")
	keys := flag.Int("keys", 10000, "how many keys")
	size := flag.Int("value", 100, "bytes of a value")
	batch := flag.Int("batch", 128, "keys that a txn writes, or a request of -fill")
	rows := flag.Int("rows", 10, "neighbouring keys that a scan reads")
	tagged := flag.Bool("tagged", false, "with -fill and scans: each -rows neighbouring keys share a hash tag")
	atomic := flag.Bool("atomic", false, "send batches with atomic=true, whose keys share a partition unless -any-keys is given")
	independent := flag.Bool("any-keys", false, "draw each key of a txn by itself, not as neighbours")
	filling := flag.Bool("fill", false, "write every key once, and measure nothing")
	random := flag.Bool("random", false, "with -fill: each request has a new value of random letters, which hardly compress")
	query := flag.String("query", "", "appended to each URL, such as ?ttl=1h")
	writers := flag.Bool("writers", false, "each connection is a writer, and numbers its writes")
	byLibrary := flag.Bool("client", false, "put or get through the Go client")
	joined := flag.Bool("joined", false, "put or get in batches of 16 to 64 lines, by one connection for each shard to its leader; puts have a writer")
	watches := flag.Int("watches", 0, "clients that watch the first node while -rate keys a second are put: measures how long a change takes to them")
	allChanges := flag.Bool("all-changes", false, "as -watches, with one client that gets every change of keys that are overwritten")
	rate := flag.Int("rate", 1000, "puts a second, with -watches, -all-changes or -rolling")
	expireAt := flag.Int64("expire-at", 0, "with -fill: seconds since 1970 at which all keys expire")
	probing := flag.Bool("probe", false, "also measure for how long a thread that only sleeps is held up")
	announcing := flag.Bool("announce", false, "write 'measuring' to the standard error when the warm-up is over")
	pids := flag.String("pids", "", "processes of the servers, separated by blanks: also measure their processor time")
	volumes := flag.String("endurance", "", "the nodes' volumes, separated by commas: run the mix of ../scripts/endurance, given the client URLs and then the admin URLs")
	readyURLs := flag.String("rolling", "", "the servers' readiness URLs, separated by commas: put at -rate for -duration, then while the -pids restart one by one")
	turn := flag.Duration("turn", 0, "with -rolling: the least time between two restarts")
	flag.Parse()
	servers := strings.Fields(*pids)
	if *readyURLs != "" {
		if err := (rollingRestart{*rate, *keys, *size, *duration, *turn}).measure(flag.Arg(0), strings.Split(*readyURLs, ","), servers); err != nil {
			fmt.Fprintln(os.Stderr, "kvload:", err)
			os.Exit(1)
		}
		return
	}
	if *volumes != "" {
		os.Exit(endure(servers, strings.Split(*volumes, ","), strings.Split(flag.Arg(0), ","), strings.Split(flag.Arg(1), ","), *duration))
	}
	keysOf := scattered
	if *atomic || *op == "transfer" {
		*query = "?atomic=true"
		keysOf = group
	}
	if *independent {
		keysOf = anyKeys
	}
	if *independent && *batch > *keys || *op == "transfer" && *keys < 2 {
		fmt.Fprintln(os.Stderr, "kvload: -keys is less than the keys of one request")
		os.Exit(2)
	}
	value := strings.Repeat("x", *size)
	clients, err := dial(flag.Arg(0), *query, *connections, *writers)
	if *joined && !*filling {
		clients, err = dialLanes(flag.Arg(0), *op, *keys, value)
	}
	if *byLibrary && !*filling {
		clients, err = dialLibrary(flag.Arg(0), *op, *connections)
	}
	if err != nil || !slices.Contains([]string{"put", "get", "txn", "scan", "transfer"}, *op) {
		fmt.Fprintln(os.Stderr, "kvload:", *op, err)
		os.Exit(2)
	}
	ranges := keyRanges{*keys, *rows, *tagged}
	if *filling {
		values := func() string { return value }
		if *random {
			values = func() string { return randomLetters(*size) }
		}
		if err := fill(clients, ranges, *batch, values, *expireAt); err != nil {
			fmt.Fprintln(os.Stderr, "kvload:", err)
			os.Exit(1)
		}
		return
	}
	if *watches > 0 || *allChanges {
		cpuBefore := cpuTime(servers)
		base, _, _ := strings.Cut(flag.Arg(0), ",")
		events, begin := measureWatches(clients, base, *watches, *rate, *duration)
		events.keys = len(events.latencies)
		print([]tally{events}, begin, 0, cpuTime(servers)-cpuBefore)
		return
	}
	key := func() string { return name(rand.IntN(*keys)) }
	request := map[string]func(client) error{
		"put":      func(c client) error { return c.put(key(), value) },
		"get":      func(c client) error { return c.get(key()) },
		"scan":     ranges.scan,
		"transfer": transferAmong(*keys),
		"txn":      func(c client) error { return c.txn(keysOf(*batch, *keys), value) },
	}[*op]
	send := func(c client) (keys int, err error) {
		if *joined {
			return c.(*lane).sendBatch()
		}
		if *op == "txn" {
			return *batch, request(c)
		}
		return 1, request(c)
	}
	begin := time.Now().Add(*warmup)
	end := begin.Add(*duration)
	tallies := make([]tally, len(clients))
	var group sync.WaitGroup
	for i, c := range clients {
		group.Go(func() { tallies[i] = measure(c, send, begin, end) })
	}
	time.Sleep(time.Until(begin))
	if *announcing {
		fmt.Fprintln(os.Stderr, "measuring")
	}
	cpuBefore := cpuTime(servers)
	var stall time.Duration
	if *probing {
		stall = longestStall(end)
	}
	group.Wait()
	print(tallies, begin, stall, cpuTime(servers)-cpuBefore)
}

// The longest time by which the machine has delayed a thread that only sleeps.
func longestStall(end time.Time) time.Duration {
	var longest time.Duration
	for start := time.Now(); start.Before(end); start = time.Now() {
		time.Sleep(time.Millisecond)
		longest = max(longest, time.Since(start)-time.Millisecond)
	}
	return longest
}

// Keys for one batch: each once, as etcd wants it, and all of one partition.
func group(count, keys int) []string {
	first := rand.IntN(max(1, keys/count)) * count
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprintf("{%d}/%08d", first, first+i)
	}
	return names
}

// Keys for one batch, of several partitions.
func scattered(count, keys int) []string {
	names := group(count, keys)
	for i := range names {
		names[i] = "key" + names[i][strings.Index(names[i], "/")+1:]
	}
	return names
}

// Writes every key once.
func fill(clients []client, ranges keyRanges, batch int, values func() string, expireAt int64) error {
	keys := ranges.keys
	failures := make([]error, len(clients))
	var all sync.WaitGroup
	for i, c := range clients {
		all.Go(func() {
			for first := i * batch; first < keys && failures[i] == nil; first += len(clients) * batch {
				names := make([]string, min(batch, keys-first))
				for k := range names {
					names[k] = ranges.name(first + k)
				}
				if ours, ok := c.(*kvorum); ok && expireAt > 0 {
					ours.members = fmt.Sprintf(",\"ttl\":\"%dms\"", time.Until(time.Unix(expireAt, 0)).Milliseconds())
				}
				if batch == 1 { // Kvorum 0.1.0 has no batches
					failures[i] = c.put(names[0], values())
				} else {
					failures[i] = c.txn(names, values())
				}
			}
		})
	}
	all.Wait()
	return errors.Join(failures...)
}

func randomLetters(count int) string {
	var bytes []byte
	for len(bytes) < count {
		bytes = binary.LittleEndian.AppendUint64(bytes, rand.Uint64())
	}
	return base64.RawURLEncoding.EncodeToString(bytes)[:count]
}

func name(number int) string { return fmt.Sprintf("key%08d", number) }

func measure(c client, send func(client) (keys int, err error), begin, end time.Time) tally {
	var mine tally
	for start := time.Now(); start.Before(end); start = time.Now() {
		keys, err := send(c)
		now := time.Now()
		switch {
		case err != nil:
			mine.errors++
			mine.lastError = err.Error()
		case now.Before(begin):
		case start.Before(begin):
			mine.carriedOver += keys
		default:
			mine.keys += keys
			mine.ended = now
			mine.latencies = append(mine.latencies, now.Sub(start))
		}
	}
	return mine
}

// A request counts as many operations as it has keys. Those that began in time count, and so does the time until the last one ended.
func print(tallies []tally, begin time.Time, stall, cpu time.Duration) {
	var all tally
	for _, each := range tallies {
		all.latencies = append(all.latencies, each.latencies...)
		all.keys += each.keys
		all.errors += each.errors
		all.carriedOver += each.carriedOver
		if each.ended.After(all.ended) {
			all.ended = each.ended
		}
		all.lastError = max(all.lastError, each.lastError)
	}
	slices.Sort(all.latencies)
	at := func(quantile float64) float64 {
		if len(all.latencies) == 0 {
			return 0
		}
		return float64(all.latencies[int(quantile*float64(len(all.latencies)-1))].Microseconds()) / 1000
	}
	json.NewEncoder(os.Stdout).Encode(map[string]any{
		"keys":      all.keys,
		"perSecond": float64(all.keys) / max(1e-9, all.ended.Sub(begin).Seconds()),
		"p50Ms":     at(0.5),
		"p99Ms":     at(0.99),
		"maxMs":     at(1),
		"stallMs":   float64(stall.Microseconds()) / 1000,
		"cpuMicros": float64(cpu.Microseconds()) / float64(max(1, all.keys+all.carriedOver)),
		"errors":    all.errors,
		"lastError": all.lastError,
	})
	if all.errors > 0 || len(all.latencies) == 0 {
		os.Exit(1)
	}
}
