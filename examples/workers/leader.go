package main

import (
	"errors"
	"log"
	"slices"
	"strings"

	"kvorum.dev/kvorum"
)

// lead looks at the queue after each change, which may be the expiry of a worker's lock.
func (q queue) lead(leader *kvorum.Lock) error {
	log.Print("leading")
	changes, err := q.keys.Watch(leader.Context(), kvorum.WatchOptions{})
	if err != nil {
		return err
	}
	if err := q.dispatch(leader); err != nil {
		return err
	}
	for _, err := range changes {
		if err == nil {
			err = q.dispatch(leader)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (q queue) dispatch(leader *kvorum.Lock) error {
	ctx, isIdle := leader.Context(), map[string]bool{}
	for worker, err := range q.keys.Scan(ctx, kvorum.Range{Prefix: "alive/"}) {
		if err != nil {
			return err
		}
		isIdle[strings.TrimPrefix(worker.Key, "alive/")] = true
	}
	for job, err := range q.keys.Scan(ctx, kvorum.Range{Prefix: "assigned/"}) {
		if err != nil {
			return err
		}
		worker, name, _ := strings.Cut(strings.TrimPrefix(job.Key, "assigned/"), "/")
		if _, isAlive := isIdle[worker]; isAlive {
			isIdle[worker] = false
		} else if err := q.move(leader, job, "todo/"+name); err != nil {
			return err
		}
	}
	for worker, idle := range isIdle {
		if !idle {
			continue
		}
		for job, err := range q.keys.Scan(ctx, kvorum.Range{Prefix: "todo/", Limit: 1}) {
			if err == nil {
				err = q.move(leader, job, "assigned/"+worker+strings.TrimPrefix(job.Key, "todo"))
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// move does nothing if another process leads by now, or one of the keys has changed.
func (q queue) move(leader *kvorum.Lock, job kvorum.Entry, to string) error {
	_, err := q.keys.Atomic(leader.Context(),
		leader.Check(),
		kvorum.OpDelete(job.Key, kvorum.IfMatch(job.ETag)),
		kvorum.OpPut(to, job.Value, kvorum.IfAbsent()))
	var failure *kvorum.Error
	if errors.As(err, &failure) && slices.Contains([]int{400, 413, 414}, failure.Status) { // it would block the queue
		log.Printf("dropping %.40q, which is too large: %v", job.Key, err)
		err = q.keys.Delete(leader.Context(), job.Key, kvorum.IfMatch(job.ETag))
	}
	if errors.Is(err, kvorum.ErrConditionFailed) {
		return nil
	}
	return err
}
