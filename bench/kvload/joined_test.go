package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestMurmur3HasThePublishedValue(t *testing.T) {
	if hash := murmur3("The quick brown fox jumps over the lazy dog"); hash != 0x2e4ff723 {
		t.Errorf("the hash is %x", hash)
	}
}

func TestALaneSendsDistinctKeysOfItsShardToTheLeaderWithAWriter(t *testing.T) {
	type batch struct{ node, query, body string }
	batches := make(chan batch, 1)
	var bases []string
	for _, node := range []string{"1", "2"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "GET" {
				fmt.Fprintf(w, "{\"node\":%q}\n", node)
				fmt.Fprintln(w, `{"shard":1,"hashFrom":0,"hashTo":2147483648,"leader":"2"}`)
				fmt.Fprintln(w, `{"shard":2,"hashFrom":2147483648,"hashTo":4294967296,"leader":"1"}`)
				return
			}
			body, _ := io.ReadAll(r.Body)
			batches <- batch{node, r.URL.RawQuery, string(body)}
			fmt.Fprintln(w, `{"lines":1,"failed":0}`)
		}))
		defer server.Close()
		bases = append(bases, server.URL+"/kv/default")
	}
	lanes, err := dialLanes(strings.Join(bases, ","), "put", 200, "x")
	if err != nil {
		t.Fatal(err)
	}
	for shard, leader := range []string{"2", "1"} {
		count, err := lanes[shard].(*lane).sendBatch()
		if err != nil {
			t.Fatal(err)
		}
		sent := <-batches
		lines := slices.Compact(slices.Sorted(strings.Lines(sent.body)))
		if sent.node != leader || !strings.HasPrefix(sent.query, "writer=") || len(lines) != count || count < 16 || count > 64 {
			t.Errorf("node %s got %d distinct lines of %d, with %s", sent.node, len(lines), count, sent.query)
		}
		for _, line := range lines {
			if key := strings.Split(line, `"`)[7]; int(murmur3(key)>>31) != shard {
				t.Errorf("%s is not in shard %d", key, shard)
			}
		}
	}
}
