package kvorum_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"kvorum.dev/kvorum"
)

// A fakeNode has two shards. It carries out gets, puts and adds, alone or in batches, and recognises the
// repeats of a writer.
type fakeNode struct {
	// intercept, if set, sees each request for keys. It may answer it, or call carryOut.
	intercept func(w http.ResponseWriter, r fakeRequest, carryOut func(http.ResponseWriter))

	mu       sync.Mutex
	values   map[string]string
	applied  map[string]fakeResult // by writer and key
	received []fakeRequest
}

type fakeRequest struct {
	*http.Request
	ops []fakeOp
}

type fakeOp struct{ Op, Key, Value, By string }

type fakeResult struct {
	Status int    `json:"status"`
	Type   string `json:"type,omitempty"`
	Value  string `json:"value,omitempty"`
}

func (r fakeRequest) isBatch() bool { return r.Method == http.MethodPost }

func (r fakeRequest) has(key string) bool {
	return slices.ContainsFunc(r.ops, func(op fakeOp) bool { return op.Key == key })
}

func parseLines(body string) (ops []fakeOp) {
	for line := range strings.Lines(body) {
		var op fakeOp
		must(0, json.Unmarshal([]byte(line), &op))
		ops = append(ops, op)
	}
	return ops
}

// keyIn returns a key of shard 0 or 1.
func keyIn(shard int, name any) string {
	for tag := 0; ; tag++ {
		if key := fmt.Sprintf("%v.%d", name, tag); int(kvorum.PartitionHash(key)>>31) == shard {
			return key
		}
	}
}

func (n *fakeNode) connect(t *testing.T, config kvorum.Config) *kvorum.Keyspace {
	n.values, n.applied = map[string]string{}, map[string]fakeResult{}
	config.Endpoints = []string{serve(t, n)}
	return connect(t, config)
}

func (n *fakeNode) requests() []fakeRequest {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.received)
}

func (n *fakeNode) value(key string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.values[key]
}

func (n *fakeNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Has("routes") {
		w.Header().Set("Content-Type", "application/x-ndjson")
		fmt.Fprintln(w, `{"node":"1"}`)
		fmt.Fprintln(w, `{"hashFrom":0,"hashTo":2147483648,"leader":"1"}`)
		fmt.Fprintln(w, `{"hashFrom":2147483648,"hashTo":4294967296,"leader":"1"}`)
		return
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler) // the client has cancelled the request
	}
	request := fakeRequest{Request: r}
	if request.isBatch() {
		request.ops = parseLines(string(body))
	} else {
		kind := map[string]string{"GET": "get", "PUT": "put", "PATCH": "add"}[r.Method]
		request.ops = []fakeOp{{kind, strings.TrimPrefix(r.URL.Path, "/kv/default/"), string(body), r.URL.Query().Get("add")}}
	}
	n.mu.Lock()
	n.received = append(n.received, request)
	n.mu.Unlock()
	carryOut := func(w http.ResponseWriter) { n.carryOut(w, request) }
	if n.intercept == nil {
		carryOut(w)
	} else {
		n.intercept(w, request, carryOut)
	}
}

func (n *fakeNode) carryOut(w http.ResponseWriter, r fakeRequest) {
	var results []fakeResult
	for _, op := range r.ops {
		results = append(results, n.apply(op, r.URL.Query().Get("writer")))
	}
	switch {
	case r.isBatch():
		sendResults(w, results)
	case results[0].Type != "":
		sendProblem(w, results[0].Status, strings.TrimPrefix(results[0].Type, problemPrefix))
	default:
		w.Header().Set("ETag", `"7"`)
		w.Header().Set("Content-Type", "application/octet-stream")
		io.WriteString(w, results[0].Value)
	}
}

func (n *fakeNode) apply(op fakeOp, writer string) fakeResult {
	n.mu.Lock()
	defer n.mu.Unlock()
	if result, isRepeat := n.applied[writer+op.Key]; isRepeat && writer != "" {
		return result
	}
	value, exists := n.values[op.Key]
	result := fakeResult{Status: http.StatusOK}
	switch {
	case op.Op == "put":
		n.values[op.Key] = op.Value
	case op.Op == "add":
		sum := must(strconv.Atoi("0"+value)) + must(strconv.Atoi(op.By))
		result.Value = strconv.Itoa(sum)
		n.values[op.Key] = result.Value
	case exists:
		result.Value = value
	default:
		result = fakeResult{Status: http.StatusNotFound, Type: problemPrefix + "key-not-found"}
	}
	n.applied[writer+op.Key] = result
	return result
}

const problemPrefix = "urn:kvorum:problem:"

func sendResults(w http.ResponseWriter, results []fakeResult) {
	w.Header().Set("Content-Type", "application/x-ndjson")
	for _, result := range results {
		fmt.Fprintf(w, "%s\n", must(json.Marshal(result)))
	}
	fmt.Fprintf(w, "{\"lines\":%d}\n", len(results))
}

func sendProblem(w http.ResponseWriter, status int, problemType string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"type":%q,"title":"T"}`, problemPrefix+problemType)
}
