package main

import (
	"context"
	"errors"
	"log"
	"math/big"
	"strconv"
	"strings"

	"kvorum.dev/kvorum"
)

func (q queue) work(alive *kvorum.Lock) error {
	ctx, mine := alive.Context(), "assigned/"+q.name+"/"
	jobs, err := q.keys.Watch(ctx, kvorum.WatchOptions{Prefix: mine, From: kvorum.FromStart})
	if err != nil {
		return err
	}
	for job, err := range jobs {
		if err != nil {
			return err
		}
		if job.Type != kvorum.EventPut {
			continue
		}
		name := strings.TrimPrefix(job.Key, mine)
		log.Printf("running %q", name)
		result, err := countPrimes(ctx, string(job.Value))
		if err != nil {
			return err
		}
		// The condition fails if the leader has taken the job back, or the event has come twice.
		_, err = q.keys.Atomic(ctx,
			kvorum.OpDelete(job.Key, kvorum.IfMatch(job.ETag)),
			kvorum.OpPut("done/"+name, []byte(result)),
			kvorum.OpAdd("finished", 1))
		if err != nil && !errors.Is(err, kvorum.ErrConditionFailed) {
			return err
		}
	}
	return nil
}

func countPrimes(ctx context.Context, below string) (string, error) {
	limit, err := strconv.ParseInt(below, 10, 64)
	if err != nil {
		return "the job is no number", nil
	}
	count := 0
	for n := int64(2); n < limit && ctx.Err() == nil; n++ {
		if big.NewInt(n).ProbablyPrime(0) {
			count++
		}
	}
	return strconv.Itoa(count), ctx.Err()
}
