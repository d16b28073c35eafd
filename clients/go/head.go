package kvorum

import (
	"context"
	"strconv"
	"time"
)

// A KeyInfo is an [Entry] with the size of its value in place of the value, or a folder of [Keyspace.List].
type KeyInfo struct {
	Key        string
	ValueBytes int64
	ETag       ETag
	TTL        time.Duration
	IsFolder   bool // then only Key is set, and it ends with the delimiter
}

// Head is [Keyspace.Get] without the value. A missing key takes two requests.
func (k *Keyspace) Head(ctx context.Context, key string, options ...Option) (KeyInfo, error) {
	return waitFor(ctx, k, Op{"head", key, nil, options}, func(op Op, c *call) (KeyInfo, error) {
		entry, err := k.sendAlone(ctx, op, c)
		size, noSize := strconv.ParseInt(c.resultHeader.Get("Content-Length"), 10, 64)
		// The answer to a HEAD has no body. Only a GET tells a missing key from another 404, such as a proxy's.
		if last := lastAttempt(err); last != nil && last.Type == "" && !last.isTransient() || err == nil && noSize != nil {
			entry, err = k.Get(ctx, key, op.options...)
			size = int64(len(entry.Value))
		}
		return KeyInfo{Key: entry.Key, ValueBytes: size, ETag: entry.ETag, TTL: entry.TTL}, err
	})
}
