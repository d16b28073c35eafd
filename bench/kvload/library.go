package main

import (
	"context"
	"errors"
	"slices"
	"strings"

	kv "kvorum.dev/kvorum"
)

// Kvorum's Go client, which all connections share as the goroutines of a program do.
type library struct {
	client // it has only put and get
	keys   *kv.Keyspace
}

func dialLibrary(target, op string, connections int) ([]client, error) {
	if op != "put" && op != "get" {
		return nil, errors.New("-client takes only put and get")
	}
	config, keyspace := kv.ConfigFromEnv(), ""
	config.Endpoints = strings.Split(target, ",")
	for i, base := range config.Endpoints {
		config.Endpoints[i], keyspace, _ = strings.Cut(base, "/kv/")
	}
	shared, err := kv.New(config)
	if err != nil {
		return nil, err
	}
	return slices.Repeat([]client{library{keys: shared.Keyspace(keyspace)}}, connections), nil
}

func (c library) put(key, value string) error {
	_, err := c.keys.Put(context.Background(), key, []byte(value))
	return err
}

func (c library) get(key string) error {
	_, err := c.keys.Get(context.Background(), key)
	return err
}
