package kvorum

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// A request is what all attempts of a call send, and says how their answers are read.
type request struct {
	method        string
	path          string   // escaped
	query         []string // escaped, each as name=value
	header        []headerField
	body          []byte
	isWrite       bool
	isIdempotent  bool // a write that may be repeated without a writer
	takesNoWriter bool // nodes take none for the deletion of a range

	// maxAnswerBytes, if set, makes a longer answer end the call. Only reads may set it.
	maxAnswerBytes int64

	// read takes each answer that isn't a node's error.
	read func(*answer) *Error
	// openStream, if set, takes an answer with server-sent events, and must close its body.
	openStream func(*answer)
}

type headerField struct{ name, value string }

// newHTTPRequest addresses a request to an endpoint.
func (c *Client) newHTTPRequest(ctx context.Context, e *endpoint, r *request, token string) (*http.Request, error) {
	target := *e.url
	target.RawPath, target.RawQuery = e.url.EscapedPath()+r.path, strings.Join(r.query, "&")
	path, err := url.PathUnescape(target.RawPath)
	if err != nil {
		return nil, err
	}
	target.Path = path

	header := c.newHeader()
	for _, field := range r.header {
		header[field.name] = append(header[field.name], field.value) // Add would change the spelling of idempotencyHeader
	}
	if token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	built := http.Request{Method: r.method, URL: &target, Host: target.Host, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Header: header}
	if body := r.body; len(body) > 0 {
		if c.transport != c.direct {
			// Another transport may still read the body when the call has returned, and its caller
			// changes the value.
			body = bytes.Clone(body)
		}
		built.ContentLength, built.Body = int64(len(body)), io.NopCloser(bytes.NewReader(body))
		built.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	}
	return built.WithContext(ctx), nil
}
