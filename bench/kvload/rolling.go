package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// A pod leaves its Service this long before its process is told to stop.
	preStop           = 5 * time.Second
	connectionsOfNode = 64
	slowRequest       = 100 * time.Millisecond
)

// A server behind a Service, which gives it requests only while it is ready.
type backend struct {
	target, readyURL, pid string
	idle                  atomic.Pointer[chan client] // nil while it gets no requests
	restarted             *exec.Cmd
}

// Waits until it is ready, and gives it new connections.
func (b *backend) enter() error {
	prober := http.Client{Timeout: time.Second}
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		if response, err := prober.Get(b.readyURL); err == nil {
			response.Body.Close()
			if response.StatusCode == http.StatusOK {
				break
			}
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%s is not ready", b.readyURL)
		}
	}
	clients, err := dial(b.target, "", connectionsOfNode, false)
	idle := make(chan client, len(clients))
	for _, c := range clients {
		idle <- c
	}
	b.idle.Store(&idle)
	return err
}

// Starts the process again as it was started. The new one doesn't outlive this program.
func (b *backend) restart() error {
	proc := "/proc/" + b.pid + "/"
	words := func(file string) []string {
		text, _ := os.ReadFile(proc + file) // Start fails without them
		return strings.Split(strings.TrimSuffix(string(text), "\x00"), "\x00")
	}
	arguments := words("cmdline")
	next := exec.Command(arguments[0], arguments[1:]...)
	next.Env = words("environ")
	next.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	log, err := os.OpenFile(proc+"fd/2", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	defer log.Close()
	next.Stdout, next.Stderr = log, log
	pid, _ := strconv.Atoi(b.pid)
	if err := syscall.Kill(pid, syscall.SIGTERM); err != nil {
		return err
	}
	for words("cmdline")[0] != "" {
		time.Sleep(20 * time.Millisecond)
	}
	time.Sleep(200 * time.Millisecond) // its last threads close its files
	if err := next.Start(); err != nil {
		return err
	}
	b.restarted, b.pid = next, strconv.Itoa(next.Process.Pid)
	return b.enter()
}

func (b *backend) peakResidentMB() int {
	status, _ := os.ReadFile("/proc/" + b.pid + "/status")
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kib int
	fmt.Sscan(rest, &kib)
	return kib * 1024 / 1e6
}

// The puts that were due in one period. Latency counts from when a put was due, also for one that fails.
type period struct {
	sync.Mutex
	tally
}

func (p *period) add(due time.Time, err error) {
	p.Lock()
	defer p.Unlock()
	p.latencies = append(p.latencies, time.Since(due))
	if err != nil {
		p.errors++
		p.lastError = err.Error()
	}
}

func (p *period) figures() map[string]any {
	slices.Sort(p.latencies)
	quick, _ := slices.BinarySearch(p.latencies, slowRequest)
	millis := func(quantile float64) float64 {
		return float64(p.latencies[int(quantile*float64(len(p.latencies)-1))].Microseconds()/100) / 10
	}
	return map[string]any{
		"puts": len(p.latencies), "slow": len(p.latencies) - quick, "errors": p.errors, "lastError": p.lastError,
		"p50Ms": millis(0.5), "p99Ms": millis(0.99), "maxMs": millis(1),
	}
}

// Puts at a constant rate, in turn to the backends that are ready, until there is no current period.
func putConstantly(backends []*backend, rate int, put func(client) error, current *atomic.Pointer[period]) {
	var puts sync.WaitGroup
	defer puts.Wait()
	begin, turn := time.Now(), 0
	for sent := 0; ; sent++ {
		due := begin.Add(time.Duration(sent) * time.Second / time.Duration(rate))
		time.Sleep(time.Until(due))
		now := current.Load()
		if now == nil {
			return
		}
		var idle *chan client
		for ; idle == nil; turn++ {
			idle = backends[turn%len(backends)].idle.Load()
		}
		puts.Go(func() {
			c := <-*idle
			now.add(due, put(c))
			*idle <- c
		})
	}
}

// Restarts each server when the last one is ready and its turn of at least turnMin is over.
func restartAll(backends []*backend, turnMin time.Duration) error {
	for _, b := range backends {
		end := time.Now().Add(turnMin)
		b.idle.Store(nil)
		time.Sleep(preStop)
		if err := b.restart(); err != nil {
			return err
		}
		time.Sleep(time.Until(end))
	}
	return nil
}

type rollingRestart struct {
	rate, keys, valueBytes int
	before, turnMin        time.Duration
}

// Prints the latency of puts before and during a restart of all servers, and stops them.
func (r rollingRestart) measure(target string, readyURLs, pids []string) error {
	hosts, isEtcd := strings.CutPrefix(target, "etcd://")
	var backends []*backend
	for i, host := range strings.Split(hosts, ",") {
		if isEtcd {
			host = "etcd://" + host
		}
		b := &backend{target: host, readyURL: readyURLs[i], pid: pids[i]}
		if err := b.enter(); err != nil {
			return err
		}
		defer func() {
			if b.restarted != nil {
				b.restarted.Process.Kill()
				b.restarted.Wait()
			}
		}()
		backends = append(backends, b)
	}
	var connecting, before, during period
	var current atomic.Pointer[period]
	current.Store(&connecting)
	value := strings.Repeat("x", r.valueBytes)
	var load sync.WaitGroup
	load.Go(func() {
		putConstantly(backends, r.rate, func(c client) error { return c.put(name(rand.IntN(r.keys)), value) }, &current)
	})
	time.Sleep(2 * time.Second)
	current.Store(&before)
	time.Sleep(r.before)
	current.Store(&during)
	began := time.Now()
	err := restartAll(backends, r.turnMin)
	turn := time.Since(began) / time.Duration(len(backends))
	time.Sleep(preStop) // the last one serves its first clients
	current.Store(nil)
	load.Wait()
	if err != nil {
		return err
	}
	resident := 0
	for _, b := range backends {
		resident = max(resident, b.peakResidentMB())
	}
	return json.NewEncoder(os.Stdout).Encode(map[string]any{
		"before": before.figures(), "during": during.figures(), "turnSeconds": int(turn.Seconds()), "residentMB": resident,
	})
}
