package main

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// The keys of a load, in ranges of so many rows.
type keyRanges struct {
	keys, rows int
	tagged     bool // the keys of a range share a hash tag
}

func (r keyRanges) name(number int) string {
	if r.tagged {
		return fmt.Sprintf("{%08d}/%08d", number/r.rows, number)
	}
	return name(number)
}

// Reads one range, with both ends given, and fails if a row is missing.
func (r keyRanges) scan(c client) error {
	first := rand.IntN(r.keys - r.rows + 1)
	if r.tagged {
		first -= first % r.rows
	}
	found, err := c.scan(r.name(first), r.name(first+r.rows-1)+"0")
	if err == nil && found != r.rows {
		err = fmt.Errorf("a scan has %d of %d rows", found, r.rows)
	}
	return err
}

func (c *kvorum) scan(start, end string) (int, error) {
	answer, err := c.send("GET", "?start="+url.QueryEscape(start)+"&end="+url.QueryEscape(end), nil)
	return bytes.Count(answer, []byte("\"}\n")), err
}

func (c etcd) scan(start, end string) (int, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	answer, err := c.kv.Get(ctx, start, clientv3.WithRange(end))
	if err != nil {
		return 0, err
	}
	return len(answer.Kvs), nil
}
