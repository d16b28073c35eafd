//go:build cluster

package kvorum_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"time"

	"kvorum.dev/kvorum"
)

// The manual quotes this file.
func Example() {
	client, err := kvorum.New(kvorum.ConfigFromEnv())
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	shop := client.Keyspace("default")

	for _, example := range []func(context.Context, *kvorum.Keyspace) error{paint, book, listUsers, finishJob, awaitOrder, writeReport} {
		if err := example(context.Background(), shop); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// sold out
	// users/ada Ada
	// users/bob Bob
	// put orders/17 paid
}

func ExampleConfig_transport() {
	client, err := connectThroughProxy()
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
}

func connectThroughProxy() (*kvorum.Client, error) {
	config := kvorum.ConfigFromEnv()
	var http1 http.Protocols
	http1.SetHTTP1(true)
	config.Transport = &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: 64, Protocols: &http1}
	return kvorum.New(config)
}

func paint(ctx context.Context, shop *kvorum.Keyspace) error {
	if _, err := shop.Put(ctx, "color", []byte("red"), kvorum.TTL(time.Hour)); err != nil {
		return err
	}
	color, err := shop.Get(ctx, "color")
	if err != nil {
		return err
	}
	_, err = shop.Put(ctx, "color", append(color.Value, "dish"...), kvorum.IfMatch(color.ETag))
	if errors.Is(err, kvorum.ErrConditionFailed) {
		fmt.Println("another client was faster")
		return nil
	}
	return err
}

func book(ctx context.Context, shop *kvorum.Keyspace) error {
	_, err := shop.Atomic(ctx,
		kvorum.OpAdd("seats", -1, kvorum.Min(0)),
		kvorum.OpPut("tickets/ada", []byte("row 7"), kvorum.IfAbsent()))
	if errors.Is(err, kvorum.ErrOutOfRange) {
		fmt.Println("sold out")
		return nil
	}
	return err
}

func listUsers(ctx context.Context, shop *kvorum.Keyspace) error {
	_, err := shop.Batch(ctx, kvorum.OpPut("users/ada", []byte("Ada")), kvorum.OpPut("users/bob", []byte("Bob")))
	if err != nil {
		return err
	}
	for user, err := range shop.Scan(ctx, kvorum.Range{Prefix: "users/"}) {
		if err != nil {
			return err
		}
		fmt.Println(user.Key, string(user.Value))
	}
	return nil
}

func finishJob(ctx context.Context, shop *kvorum.Keyspace) error {
	if _, err := shop.Put(ctx, "todo/17", []byte("send the invoice")); err != nil {
		return err
	}
	return shop.Transact(ctx, func(tx *kvorum.Tx) error {
		job, err := tx.Get("todo/17")
		if err != nil {
			return err
		}
		tx.Delete("todo/17")
		tx.Put("done/17", job)
		return nil
	})
}

func awaitOrder(ctx context.Context, shop *kvorum.Keyspace) error {
	events, err := shop.Watch(ctx, kvorum.WatchOptions{Prefix: "orders/"})
	if err != nil {
		return err
	}
	if _, err := shop.Put(ctx, "orders/17", []byte("paid")); err != nil {
		return err
	}
	for event, err := range events {
		if err != nil {
			return err
		}
		fmt.Println(event.Type, event.Key, string(event.Value))
		if event.Key == "orders/17" {
			break
		}
	}
	return nil
}

func writeReport(ctx context.Context, shop *kvorum.Keyspace) error {
	lock, err := shop.Lock(ctx, "report/lock", 15*time.Second)
	if err != nil {
		return err
	}
	defer lock.Unlock()
	report := fmt.Append(nil, "made with token ", lock.ETag())
	_, err = shop.Atomic(lock.Context(), lock.Check(), kvorum.OpPut("report/text", report))
	return err
}
