package main

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"go.etcd.io/etcd/client/v3/concurrency"
)

// Keys for one batch: each once, and drawn independently of each other.
func anyKeys(count, keys int) []string {
	names := make([]string, 0, count)
	for len(names) < count {
		if drawn := name(rand.IntN(keys)); !slices.Contains(names, drawn) {
			names = append(names, drawn)
		}
	}
	return names
}

// Moves 1 between two accounts. They begin as missing keys and have no minimum, so no transfer has a reason to fail.
func transferAmong(accounts int) func(client) error {
	return func(c client) error {
		pair := anyKeys(2, accounts)
		return c.transfer("account-"+pair[0], "account-"+pair[1])
	}
}

func (c *kvorum) transfer(from, to string) error { return c.batch(transferLines(from, to)) }

func transferLines(from, to string) []byte {
	const add = "{\"op\":\"add\",\"key\":%q,\"by\":%d}\n"
	return fmt.Appendf(nil, add+add, from, -1, to, 1)
}

// Reads both accounts in one request, and begins again after a conflict.
func (c etcd) transfer(from, to string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	_, err := concurrency.NewSTM(c.kv, func(stm concurrency.STM) error {
		return cmp.Or(add(stm, from, -1), add(stm, to, 1))
	}, concurrency.WithAbortContext(ctx), concurrency.WithPrefetch(from, to))
	return err
}

func add(stm concurrency.STM, key string, by int) error {
	balance, err := strconv.Atoi(cmp.Or(stm.Get(key), "0"))
	if err == nil {
		stm.Put(key, strconv.Itoa(balance+by))
	}
	return err
}
