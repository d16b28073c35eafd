package kvorum_test

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

type request struct {
	*http.Request
	body string
}

// A scriptedNode sends its answers in turn, and repeats the last.
type scriptedNode struct {
	url      string
	mu       sync.Mutex
	received []request
}

func startNode(t *testing.T, answers ...string) *scriptedNode {
	node := &scriptedNode{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := string(must(io.ReadAll(r.Body)))
		node.mu.Lock()
		answer := answers[min(len(node.received), len(answers)-1)]
		node.received = append(node.received, request{r, body})
		node.mu.Unlock()
		if answer == "the first value" {
			answer = strings.TrimSuffix(table.Answers["ok get"], "5") + node.requests()[0].body
		}
		conn, _, _ := w.(http.Hijacker).Hijack()
		defer conn.Close()
		if answer == "silence" {
			io.Copy(io.Discard, conn)
		} else {
			io.WriteString(conn, answer)
		}
	}))
	t.Cleanup(server.Close)
	node.url = server.URL
	return node
}

func (n *scriptedNode) requests() []request {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.received)
}

func (n *scriptedNode) keyspace(t *testing.T) *kvorum.Keyspace {
	return connect(t, kvorum.Config{Endpoints: []string{n.url}})
}

func connect(t *testing.T, config kvorum.Config) *kvorum.Keyspace {
	config.Timeout = cmp.Or(config.Timeout, time.Minute) // for a busy machine
	client := must(kvorum.New(config))
	t.Cleanup(client.Close)
	return client.Keyspace("default")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func errOf[T any](_ T, err error) error { return err }

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func is(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got the error %v, want %v", got, want)
	}
}
