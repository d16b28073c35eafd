package kvorum

import (
	"cmp"
	"context"
	"crypto/tls"
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

// When an address hasn't accepted a connection after this time, the next one is tried beside it.
const nextAddressAfter = 300 * time.Millisecond

// A dialer connects to one of the addresses of a name. [net.Dialer] always prefers the first address,
// so it would return to a frozen node, whose kernel still accepts connections.
type dialer struct {
	lookupHost func(ctx context.Context, host string) ([]string, error)
	dialTCP    func(ctx context.Context, network, address string) (net.Conn, error)

	mu        sync.Mutex
	demotions map[string]demotion
}

// A demotion puts an address behind the other addresses of its name for a while.
type demotion struct {
	reason demotionReason
	at     time.Time
}

// A demotionReason with a higher value puts an address further back.
type demotionReason int

const (
	// The client has left the address before it could tell whether the address is silent. Callers with
	// short deadlines get away from a frozen node in this way.
	wasLeft demotionReason = iota + 1
	hasFailed
)

func (d demotion) isOver() bool { return time.Since(d.at) > avoidSilent }

// reasonAfter tells why a wait for an address has ended without success.
func reasonAfter(ctx context.Context, waitingSince time.Time) demotionReason {
	if ctx.Err() != nil && time.Since(waitingSince) < silentAfter {
		return wasLeft
	}
	return hasFailed
}

func newDialer() *dialer {
	return &dialer{
		lookupHost: func(ctx context.Context, host string) ([]string, error) {
			return net.DefaultResolver.LookupHost(ctx, host) // the application may replace the resolver later
		},
		dialTCP:   new(net.Dialer).DialContext,
		demotions: map[string]demotion{},
	}
}

// dial uses TLS unless the configuration is nil.
func (d *dialer) dial(ctx context.Context, host, port string, config *tls.Config) (*conn, error) {
	ips, err := d.lookupHost(ctx, host)
	if err != nil {
		return nil, err
	}
	first := d.race(ctx, d.inOrder(ips, port))
	if first.err != nil {
		return nil, first.err
	}
	if config == nil {
		return newConn(first.address, first.tcp, first.tcp), nil
	}
	secure, began := tls.Client(first.tcp, config), time.Now()
	if err := secure.HandshakeContext(ctx); err != nil {
		d.demote(first.address, reasonAfter(ctx, began))
		first.tcp.Close()
		return nil, err
	}
	return newConn(first.address, first.tcp, secure), nil
}

func (d *dialer) demote(address string, reason demotionReason) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if former := d.demotions[address]; reason >= former.reason || former.isOver() {
		d.demotions[address] = demotion{reason, time.Now()}
	}
}

// inOrder keeps the resolver's order among the addresses that are not demoted.
func (d *dialer) inOrder(ips []string, port string) (addresses []string) {
	for _, ip := range ips {
		addresses = append(addresses, net.JoinHostPort(ip, port))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.demotions, func(_ string, entry demotion) bool { return entry.isOver() })
	slices.SortStableFunc(addresses, func(a, b string) int {
		first, second := d.demotions[a], d.demotions[b]
		return cmp.Or(cmp.Compare(first.reason, second.reason), first.at.Compare(second.at))
	})
	return addresses
}

type dialResult struct {
	address string
	tcp     net.Conn
	err     error
}

// race returns the first connection that is established, or else the first error.
func (d *dialer) race(ctx context.Context, addresses []string) dialResult {
	results, over := make(chan dialResult), make(chan struct{})
	defer close(over)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	try := func(address string) {
		began := time.Now()
		tcp, err := d.dialTCP(ctx, "tcp", address)
		if err != nil {
			d.demote(address, reasonAfter(ctx, began))
		}
		select {
		case results <- dialResult{address, tcp, err}:
		case <-over:
			if err == nil {
				tcp.Close()
			}
		}
	}
	var firstErr error
	for started, failed := 0, 0; failed < len(addresses); {
		if started < len(addresses) {
			go try(addresses[started])
			started++
		}
		select {
		case result := <-results:
			if result.err == nil {
				return result
			}
			firstErr = cmp.Or(firstErr, result.err)
			failed++
		case <-time.After(nextAddressAfter):
		}
	}
	return dialResult{err: cmp.Or[error](firstErr, &net.AddrError{Err: "the name has no address"})}
}
