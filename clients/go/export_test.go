package kvorum

import (
	"context"
	"net"
)

// RefreshRoutes fetches the routes, and keeps the client from doing so again.
func (k *Keyspace) RefreshRoutes() {
	k.routes.refreshing.Lock()
	k.refreshRoutes()
}

// StartJoining gives the client what it otherwise learns from its first thousand calls.
func (k *Keyspace) StartJoining() {
	k.RefreshRoutes()
	if k.client.joining != nil {
		k.client.joining.batchSize.proven.Store(maxPartLines)
	}
}

// LimitJoining sets the number of calls that the lanes hold, and lets each lane have only one request
// under way. Calls then wait for that request however long it takes.
func (k *Keyspace) LimitJoining(calls int) {
	k.client.joining.room, k.client.joining.extraRequests = make(semaphore, calls), make(semaphore)
}

// WaitingCalls counts the calls in the keyspace's lanes that no request has taken yet.
func (k *Keyspace) WaitingCalls() (count int) {
	for _, s := range *k.routes.shards.Load() {
		for _, l := range []*lane{s.reads, s.writes} {
			l.mu.Lock()
			count += len(l.waiting)
			l.mu.Unlock()
		}
	}
	return count
}

// SetNetwork gives every name these addresses, and replaces the function that connects to one.
func (k *Keyspace) SetNetwork(ips []string, dial func(ctx context.Context, network, address string) (net.Conn, error)) {
	k.client.direct.dialer.lookupHost = func(context.Context, string) ([]string, error) { return ips, nil }
	k.client.direct.dialer.dialTCP = dial
}

var PartitionHash = partitionHash

const PauseAfterLongAnswer = pauseAfterLongAnswer
