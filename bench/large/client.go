package main

import (
	"bytes"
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

// call returns "" for success, and otherwise the kind of failure. Like a load balancer, it passes over nodes that are down or not ready.
func (s store) call(method string, key int) string {
	value := s.value(key)
	first := rand.IntN(len(s.nodes))
	for i := range s.nodes {
		var body io.Reader
		if method == http.MethodPut {
			body = bytes.NewReader(value)
		}
		url := fmt.Sprintf("%s/kv/default/k%02d/%09d", s.nodes[(first+i)%len(s.nodes)], key%100, key)
		request, err := http.NewRequest(method, url, body)
		if err != nil {
			return err.Error()
		}
		response, err := s.client.Do(request)
		if errors.Is(err, syscall.ECONNREFUSED) {
			continue
		}
		if err != nil {
			return "no answer"
		}
		if failure := judge(method, response, value); failure != "503 not-ready" {
			return failure
		}
	}
	return "refused"
}

func judge(method string, response *http.Response, value []byte) string {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return "no answer"
	case response.StatusCode > http.StatusCreated:
		_, problem, _ := strings.Cut(string(body), "problem:")
		problem, _, _ = strings.Cut(problem, `"`)
		return fmt.Sprint(response.StatusCode, " ", problem)
	case method == http.MethodGet && !bytes.Equal(body, value):
		return "wrong value"
	}
	return ""
}
