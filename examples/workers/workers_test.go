package main

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

func TestMain(m *testing.M) {
	if os.Getenv("AS_WORKER") != "" {
		main()
	} else {
		m.Run()
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func startWorker(t *testing.T) (*os.Process, *bufio.Scanner) {
	worker := exec.CommandContext(t.Context(), os.Args[0])
	worker.Env = append(os.Environ(), "AS_WORKER=1")
	log := must(worker.StderrPipe())
	must(0, worker.Start())
	t.Cleanup(func() { worker.Wait() })
	return worker.Process, bufio.NewScanner(log)
}

// It needs a cluster with the keyspace "workers".
func TestEachJobIsFinishedOnceThoughTheLeaderIsKilledAtWork(t *testing.T) {
	config := kvorum.ConfigFromEnv()
	config.Timeout = time.Minute
	keys, ctx, run := must(kvorum.New(config)).Keyspace("workers"), t.Context(), rand.Text()
	before := must(keys.Add(ctx, "finished", 0))
	must(keys.Put(ctx, "todo/"+run, []byte("1000000")))
	first, log := startWorker(t)
	for log.Scan() && !strings.Contains(log.Text(), run) {
	}
	must(0, first.Kill())
	if _, err := keys.Get(ctx, "done/"+run); err == nil {
		t.Fatal("the job has ended before the kill")
	}

	startWorker(t)
	startWorker(t)
	must(keys.Put(ctx, "todo/"+strings.Repeat("0", 1015), nil)) // too long, and first in line
	want := map[string]string{run: "78498"}
	for i := range 20 {
		want[fmt.Sprint(run, i)] = "168"
		must(keys.Put(ctx, fmt.Sprint("todo/", run, i), []byte("1000")))
	}
	deadline := time.Now().Add(3 * time.Minute)
	for job, count := range want {
		result, err := keys.Get(ctx, "done/"+job)
		for ; err != nil && time.Now().Before(deadline); result, err = keys.Get(ctx, "done/"+job) {
			time.Sleep(200 * time.Millisecond)
		}
		if string(result.Value) != count {
			t.Fatalf("%s has the result %q: %v", job, result.Value, err)
		}
	}
	if finished := must(keys.Add(ctx, "finished", 0)) - before; finished != int64(len(want)) {
		t.Errorf("%d jobs were finished, not %d", finished, len(want))
	}
}
