//go:build cluster

package kvorum_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

// With NEIGHBOURS set, the test binary is the program that ../neighbours/README.md describes.
func TestMain(m *testing.M) {
	if os.Getenv("NEIGHBOURS") == "" {
		os.Exit(m.Run())
	}
	keyspaces := map[string]*kvorum.Keyspace{}
	for plans := json.NewDecoder(os.Stdin); ; {
		var plan struct {
			Keyspace          string
			Joins             bool
			Healthy, Troubled [][]plannedCall
		}
		if err := plans.Decode(&plan); err == io.EOF {
			return
		} else if err != nil {
			panic(err)
		}
		name := fmt.Sprint(plan.Keyspace, plan.Joins)
		if keyspaces[name] == nil {
			config := kvorum.ConfigFromEnv()
			config.DisableJoining = !plan.Joins
			keyspaces[name] = must(kvorum.New(config)).Keyspace(plan.Keyspace)
		}
		var healthy, troubled sync.WaitGroup
		var isOver atomic.Bool
		results := map[string][][]callResult{
			"healthy":  startCallers(keyspaces[name], plan.Healthy, &healthy, &isOver),
			"troubled": startCallers(keyspaces[name], plan.Troubled, &troubled, &isOver),
		}
		troubled.Wait()
		isOver.Store(true)
		healthy.Wait()
		fmt.Printf("%s\n", must(json.Marshal(results)))
	}
}

type plannedCall struct {
	Op, Key, Value                   string
	ValueBytes                       int
	IfAbsent, IfExists               bool
	By, Min, Max, IfMatch            *float64
	IdempotencyKey                   *string
	TTL, Timeout, CancelAfter, Pause *float64
}

type callResult struct {
	Outcome string  `json:"outcome"`
	Seconds float64 `json:"seconds"`
}

func startCallers(shop *kvorum.Keyspace, callers [][]plannedCall, running *sync.WaitGroup, isOver *atomic.Bool) [][]callResult {
	results := make([][]callResult, len(callers))
	for caller, calls := range callers {
		running.Go(func() {
			for i := 0; i < len(calls) && !isOver.Load(); i++ {
				results[caller] = append(results[caller], calls[i].run(shop))
			}
		})
	}
	return results
}

func durationOf(seconds *float64) time.Duration {
	return time.Duration(*seconds * float64(time.Second))
}

func (c plannedCall) run(shop *kvorum.Keyspace) callResult {
	if c.Pause != nil {
		time.Sleep(durationOf(c.Pause))
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if c.CancelAfter != nil {
		time.AfterFunc(durationOf(c.CancelAfter), cancel)
	}
	if c.Timeout != nil {
		var stop context.CancelFunc
		ctx, stop = context.WithTimeout(ctx, durationOf(c.Timeout))
		defer stop()
	}
	began := time.Now()
	value, err := c.send(ctx, shop)
	result := callResult{outcome(err), time.Since(began).Seconds()}
	if err == nil && value != "" {
		result.Outcome += fmt.Sprintf(" %.20s", value)
	}
	return result
}

func (c plannedCall) send(ctx context.Context, shop *kvorum.Keyspace) (string, error) {
	options := c.options()
	switch c.Op {
	case "get":
		entry, err := shop.Get(ctx, c.Key, options...)
		return string(entry.Value), err
	case "put":
		value := []byte(c.Value)
		if c.ValueBytes > 0 {
			value = bytes.Repeat(value, c.ValueBytes)
		}
		return "", errOf(shop.Put(ctx, c.Key, value, options...))
	case "touch":
		return "", shop.Touch(ctx, c.Key, durationOf(c.TTL), options...)
	case "delete":
		return "", shop.Delete(ctx, c.Key, options...)
	}
	amount := int64(1)
	if c.By != nil {
		amount = int64(*c.By)
	}
	sum, err := shop.Add(ctx, c.Key, amount, options...)
	return fmt.Sprint(sum), err
}

func (c plannedCall) options() (options []kvorum.Option) {
	if c.TTL != nil && c.Op != "touch" {
		options = append(options, kvorum.TTL(durationOf(c.TTL)))
	}
	if c.IfAbsent {
		options = append(options, kvorum.IfAbsent())
	}
	if c.IfExists {
		options = append(options, kvorum.IfExists())
	}
	if c.IfMatch != nil {
		options = append(options, kvorum.IfMatch(kvorum.ETag(int64(*c.IfMatch))))
	}
	if c.Min != nil {
		options = append(options, kvorum.Min(int64(*c.Min)))
	}
	if c.Max != nil {
		options = append(options, kvorum.Max(int64(*c.Max)))
	}
	if c.IdempotencyKey != nil {
		options = append(options, kvorum.IdempotencyKey(*c.IdempotencyKey))
	}
	return options
}
