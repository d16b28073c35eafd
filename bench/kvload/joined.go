package main

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
)

// The sizes of the batches in which the Java client sends the calls of some hundred callers.
const joinedLinesMin, joinedLinesMax = 16, 64

// A lane sends batches for one shard to the shard's leader, one batch at a time, as the Java client does.
type lane struct {
	*kvorum
	lines [][]byte // one for each key of the shard
	body  []byte
}

// A line of the answer to ?routes=true. The first line has only Node, and the others describe the shards.
type route struct {
	Node, Leader     string
	HashFrom, HashTo uint64
}

// Returns one lane for each shard. Puts have a writer.
func dialLanes(target, op string, keys int, value string) ([]client, error) {
	if op != "put" && op != "get" {
		return nil, errors.New("-joined takes only put and get")
	}
	baseOfNode, shards, err := readRoutes(target)
	if err != nil {
		return nil, err
	}
	var lanes []client
	for _, shard := range shards {
		base, isKnown := baseOfNode[shard.Leader]
		if !isKnown {
			return nil, fmt.Errorf("the shard from hash %d has no leader among the URLs", shard.HashFrom)
		}
		lines := linesOf(shard, op, keys, value)
		if len(lines) < joinedLinesMax {
			return nil, fmt.Errorf("a shard has only %d keys: raise -keys", len(lines))
		}
		connection, err := dial(base, "?timeout=5000ms", 1, op == "put")
		if err != nil {
			return nil, err
		}
		lanes = append(lanes, &lane{kvorum: connection[0].(*kvorum), lines: lines})
	}
	return lanes, nil
}

func readRoutes(target string) (baseOfNode map[string]string, shards []route, err error) {
	nodes, err := dial(target, "?routes=true", strings.Count(target, ",")+1, false)
	if err != nil {
		return nil, nil, err
	}
	baseOfNode = map[string]string{}
	for _, each := range nodes {
		node, isOurs := each.(*kvorum)
		if !isOurs {
			return nil, nil, errors.New("-joined is only for Kvorum")
		}
		answer, err := node.send("GET", "", nil)
		if err != nil {
			return nil, nil, err
		}
		shards = nil
		for line := range bytes.Lines(answer) {
			var row route
			if err := json.Unmarshal(line, &row); err != nil {
				return nil, nil, err
			}
			if row.Node != "" {
				baseOfNode[row.Node] = node.base
			} else {
				shards = append(shards, row)
			}
		}
	}
	return baseOfNode, shards, nil
}

func linesOf(shard route, op string, keys int, value string) (lines [][]byte) {
	valueMember := ""
	if op == "put" {
		valueMember = fmt.Sprintf(",\"value\":%q", value)
	}
	for number := range keys {
		if hash := uint64(murmur3(name(number))); shard.HashFrom <= hash && hash < shard.HashTo {
			lines = append(lines, fmt.Appendf(nil, "{\"op\":%q,\"key\":%q%s}\n", op, name(number), valueMember))
		}
	}
	return lines
}

// Sends a batch of random size in which each key occurs once, and returns that size.
func (l *lane) sendBatch() (int, error) {
	count := joinedLinesMin + rand.IntN(joinedLinesMax-joinedLinesMin+1)
	l.body = l.body[:0]
	for drawn := make([]int, 0, count); len(drawn) < count; {
		if line := rand.IntN(len(l.lines)); !slices.Contains(drawn, line) {
			drawn = append(drawn, line)
			l.body = append(l.body, l.lines[line]...)
		}
	}
	return count, l.batch(l.body)
}

// MurmurHash3 x86-32, which decides the shard of a key without a hash tag.
func murmur3(key string) (hash uint32) {
	for at := 0; at < len(key); at += 4 {
		var block [4]byte
		size := copy(block[:], key[at:])
		hash ^= bits.RotateLeft32(binary.LittleEndian.Uint32(block[:])*0xcc9e2d51, 15) * 0x1b873593
		if size == 4 {
			hash = bits.RotateLeft32(hash, 13)*5 + 0xe6546b64
		}
	}
	hash ^= uint32(len(key))
	hash = (hash ^ hash>>16) * 0x85ebca6b
	hash = (hash ^ hash>>13) * 0xc2b2ae35
	return hash ^ hash>>16
}
