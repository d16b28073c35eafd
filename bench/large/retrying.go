package main

import (
	"context"
	"log"

	"kvorum.dev/kvorum"
)

// retryingCalls returns a put and a get of the Go client, with its default timeout. Each returns "" for success.
func retryingCalls(s store) []func(key int) string {
	client, err := kvorum.New(kvorum.Config{Endpoints: s.nodes})
	if err != nil {
		log.Fatal(err)
	}
	keyspace, ctx := client.Keyspace("default"), context.Background()
	return []func(int) string{
		func(key int) string { return failureOf(keyspace.Put(ctx, name(key), s.value(key))) },
		func(key int) string { return failureOf(keyspace.Get(ctx, name(key))) },
	}
}

func failureOf(_ any, err error) string {
	if err != nil {
		return err.Error()
	}
	return ""
}
