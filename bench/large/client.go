package main

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// store is a keyspace whose values are a function of their keys, so that every get is checked.
type store struct {
	nodes      []string
	keys, size int
	client     *http.Client
}

func newStore(nodes []string, keys, size int) store {
	transport := &http.Transport{MaxIdleConnsPerHost: 512}
	return store{nodes, keys, size, &http.Client{Timeout: 30 * time.Second, Transport: transport}}
}

// value doesn't compress.
func (s store) value(key int) []byte {
	var seed [32]byte
	copy(seed[:], strconv.Itoa(key))
	value := make([]byte, s.size)
	_, _ = rand.NewChaCha8(seed).Read(value) // never fails
	return value
}

func name(key int) string { return fmt.Sprintf("k%02d/%09d", key%100, key) }

// put, get and putAll return "" for success, and otherwise the kind of failure.
func (s store) put(key int) string {
	_, failure := s.call(http.MethodPut, "/"+name(key), s.value(key))
	return failure
}

func (s store) get(key int) string {
	value, failure := s.call(http.MethodGet, "/"+name(key), nil)
	if failure == "" && !bytes.Equal(value, s.value(key)) {
		return "wrong value"
	}
	return failure
}

// putAll writes the keys from first to before end in one batch.
func (s store) putAll(first, end int) string {
	var lines []byte
	for key := first; key < end; key++ {
		lines = fmt.Appendf(lines, "{\"key\":%q,\"value64\":%q}\n", name(key), base64.RawURLEncoding.EncodeToString(s.value(key)))
	}
	results, failure := s.call(http.MethodPost, "", lines)
	if failure == "" && !bytes.HasSuffix(results, []byte("\"failed\":0}\n")) {
		return "a line has failed"
	}
	return failure
}

// call passes over nodes that are down or not ready, like a load balancer.
func (s store) call(method, path string, body []byte) (answer []byte, failure string) {
	first := rand.IntN(len(s.nodes))
	for i := range s.nodes {
		request, err := http.NewRequest(method, s.nodes[(first+i)%len(s.nodes)]+"/kv/default"+path, bytes.NewReader(body))
		if err != nil {
			return nil, err.Error()
		}
		response, err := s.client.Do(request)
		if errors.Is(err, syscall.ECONNREFUSED) {
			continue
		}
		if err != nil {
			return nil, "no answer"
		}
		if answer, failure = read(response); failure != "503 not-ready" {
			return answer, failure
		}
	}
	return nil, "refused"
}

func read(response *http.Response) (answer []byte, failure string) {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return nil, "no answer"
	case response.StatusCode > http.StatusCreated:
		_, problem, _ := strings.Cut(string(body), "problem:")
		problem, _, _ = strings.Cut(problem, `"`)
		return nil, fmt.Sprint(response.StatusCode, " ", problem)
	}
	return body, ""
}
