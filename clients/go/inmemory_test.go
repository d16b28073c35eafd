package kvorum_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"kvorum.dev/kvorum"
)

// inMemory returns a keyspace whose requests get the answers of a function. It works with the
// simulated clock of synctest.
func inMemory(t *testing.T, config kvorum.Config, answerTo func(*http.Request) string) *kvorum.Keyspace {
	config.Endpoints = []string{"in-memory"}
	config.Transport = roundTripperFunc(func(r *http.Request) (*http.Response, error) {
		return parseResponse(answerTo(r), r)
	})
	return connect(t, config)
}

func parseResponse(text string, r *http.Request) (*http.Response, error) {
	return http.ReadResponse(bufio.NewReader(strings.NewReader(text)), r)
}

// parseEndlessResponse returns a body that stays open after the text, until the request is cancelled.
func parseEndlessResponse(text string, r *http.Request) (*http.Response, error) {
	silence, end := io.Pipe()
	context.AfterFunc(r.Context(), func() { end.Close() })
	return http.ReadResponse(bufio.NewReader(io.MultiReader(strings.NewReader(text), silence)), r)
}

// connectInMemory returns a connection that answers one request. After an empty answer it stays silent
// until the client closes it.
func connectInMemory(answerTo func(*http.Request) string) net.Conn {
	client, server := net.Pipe()
	go func() {
		request, err := http.ReadRequest(bufio.NewReader(server))
		if err != nil {
			return // the client has closed the connection
		}
		if text := answerTo(request); text != "" {
			io.WriteString(server, text)
			server.Close()
		}
	}()
	return client
}
