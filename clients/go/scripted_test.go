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
	answers  []string
	mu       sync.Mutex
	received []request
}

func startNode(t *testing.T, answers ...string) *scriptedNode {
	node := &scriptedNode{answers: answers}
	node.url = serve(t, node)
	return node
}

func serve(t *testing.T, handler http.Handler) (url string) {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func (n *scriptedNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body := string(must(io.ReadAll(r.Body)))
	n.mu.Lock()
	answer := n.answers[min(len(n.received), len(n.answers)-1)]
	n.received = append(n.received, request{r, body})
	n.mu.Unlock()
	if answer == "the first value" {
		answer = strings.TrimSuffix(table.Answers["ok get"], "5") + n.requests()[0].body
	}
	conn, _, _ := w.(http.Hijacker).Hijack()
	defer conn.Close()
	if answer == "silence" {
		io.Copy(io.Discard, conn)
	} else {
		io.WriteString(conn, answer)
	}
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
	return connectTo(t, config, "default")
}

func connectTo(t *testing.T, config kvorum.Config, keyspace string) *kvorum.Keyspace {
	config.Timeout = cmp.Or(config.Timeout, time.Minute) // for a busy machine
	client := must(kvorum.New(config))
	t.Cleanup(client.Close)
	return client.Keyspace(keyspace)
}

// await waits for a condition that nothing signals.
func await(t *testing.T, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the condition never held")
		}
	}
}

// start runs a call in the background. Its result waits for the call's error.
func start(call func() error) (wait func() error) {
	done := make(chan error, 1)
	go func() { done <- call() }()
	return sync.OnceValue(func() error { return <-done })
}

// transports has the client's own transport, as nil, and that of net/http.
func transports(t *testing.T) map[string]http.RoundTripper {
	standard := &http.Transport{}
	t.Cleanup(standard.CloseIdleConnections)
	return map[string]http.RoundTripper{"direct": nil, "standard": standard}
}

type roundTripperFunc func(*http.Request) (*http.Response, error)

func (f roundTripperFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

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
