// Command workers runs the jobs of the keyspace "workers". A job moves from todo/JOB to
// assigned/WORKER/JOB, and its result is done/JOB.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"kvorum.dev/kvorum"
)

// A dead worker or leader is replaced after this time.
const ttl = 10 * time.Second

func main() {
	log.SetPrefix(fmt.Sprintf("[%d] ", os.Getpid()))
	client, err := kvorum.New(kvorum.ConfigFromEnv())
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	q := queue{client.Keyspace("workers"), rand.Text()}
	var roles sync.WaitGroup
	roles.Go(func() { q.keepRunning(ctx, "alive/"+q.name, q.work) })
	roles.Go(func() { q.keepRunning(ctx, "leader", q.lead) })
	roles.Wait()
}

type queue struct {
	keys *kvorum.Keyspace
	name string // of this worker
}

// keepRunning runs a role whenever this process has its lock.
func (q queue) keepRunning(ctx context.Context, key string, role func(*kvorum.Lock) error) {
	for {
		lock, err := q.keys.Lock(ctx, key, ttl)
		if err == nil {
			stop := context.AfterFunc(ctx, func() { lock.Unlock() })
			err = errors.Join(role(lock), lock.Unlock())
			stop()
		}
		if ctx.Err() != nil {
			return
		}
		log.Printf("%s: %v", key, err)
		time.Sleep(time.Second)
	}
}
