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
	demotedAt map[string]time.Time
}

func newDialer() *dialer {
	return &dialer{
		lookupHost: func(ctx context.Context, host string) ([]string, error) {
			return net.DefaultResolver.LookupHost(ctx, host) // the application may replace the resolver later
		},
		dialTCP:   new(net.Dialer).DialContext,
		demotedAt: map[string]time.Time{},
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
	secure := tls.Client(first.tcp, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		d.demote(first.address)
		first.tcp.Close()
		return nil, err
	}
	return newConn(first.address, first.tcp, secure), nil
}

// demote puts an address behind the other addresses of its name for a while.
func (d *dialer) demote(address string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.demotedAt[address] = time.Now()
}

// inOrder keeps the resolver's order among the addresses that are not demoted.
func (d *dialer) inOrder(ips []string, port string) (addresses []string) {
	for _, ip := range ips {
		addresses = append(addresses, net.JoinHostPort(ip, port))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.demotedAt, func(_ string, at time.Time) bool { return time.Since(at) > avoidSilent })
	slices.SortStableFunc(addresses, func(a, b string) int { return d.demotedAt[a].Compare(d.demotedAt[b]) })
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
		tcp, err := d.dialTCP(ctx, "tcp", address)
		if err != nil {
			d.demote(address)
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
