package kvorum

import (
	"context"
	"slices"
	"strconv"
	"time"
)

// wantDeadline asks for a key's deadline. The answer also says whether the cluster takes [KeepTTL].
var wantDeadline = Option{header: "Kvorum-Want-Deadline", value: "true"}

// A txRead is a read of a transaction, with what a later put needs to keep the key's TTL.
type txRead struct {
	Result
	clusterKeepsTTLs bool
	deadline         string // empty unless the node has told it
	ended            time.Time
}

// readForTx asks for the deadline until a node has said that the cluster keeps TTLs. Later reads are
// plain gets, which can be joined, unless the options have wantDeadline.
func (k *Keyspace) readForTx(ctx context.Context, key string, options ...Option) (read txRead) {
	if k.client.clusterKeepsTTLs.Load() && !slices.Contains(options, wantDeadline) {
		read.Entry, read.Err = k.Get(ctx, key)
		read.clusterKeepsTTLs = true
		return read
	}
	c := &call{deadline: deadlineOf(ctx, k.client.timeout), leader: k.shardOf(key).leader}
	read.Entry, read.Err = k.sendAlone(ctx, Op{"get", key, nil, []Option{wantDeadline}}, c)
	read.deadline, read.ended = c.resultHeader.Get("Kvorum-Deadline"), time.Now()
	if read.clusterKeepsTTLs = c.resultHeader.Get("Kvorum-Keeps-Ttl") == "true"; read.clusterKeepsTTLs {
		k.client.clusterKeepsTTLs.Store(true)
	}
	return read
}

// keepingTTL returns the options with which a put keeps the TTL that this read has found.
func (read txRead) keepingTTL() []Option {
	if read.Err != nil {
		return nil // the put makes the key
	}
	if read.clusterKeepsTTLs {
		return []Option{KeepTTL()}
	}
	options := []Option{TTL(NoTTL)}
	if read.TTL != 0 {
		left := read.TTL.Milliseconds() - time.Since(read.ended).Milliseconds()
		options[0] = Option{member: ttlMillisMember, value: strconv.FormatInt(max(1, left), 10)}
	}
	return append(options, read.sameDeadline()...) // otherwise the put could undo a touch that came after the read
}

// unchanged is the condition that the key has the version that this read has found, or is still missing.
func (read txRead) unchanged() Option {
	if read.Err != nil {
		return IfAbsent()
	}
	return IfMatch(read.ETag)
}

// sameDeadline is the condition that the key's TTL is unchanged, if the node has told the deadline.
func (read txRead) sameDeadline() []Option {
	if read.deadline == "" {
		return nil
	}
	return []Option{{member: "ifDeadline", value: read.deadline}}
}
