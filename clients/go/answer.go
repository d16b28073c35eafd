package kvorum

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	problemPrefix = "urn:kvorum:problem:"
	maxBodyBytes  = 512 << 20 // more than a batch of gets returns

	maxRetryAfterSeconds = 24 * 60 * 60
)

var base64URL = base64.RawURLEncoding

// An answer may come from a proxy or a login page, so its status alone proves nothing.
type answer struct {
	*http.Response
	endpoint *url.URL
	body     []byte
}

func (a *answer) readBody(source io.Reader, maxBytes int64) (err error) {
	if 0 <= a.ContentLength && a.ContentLength <= 1<<20 {
		a.body = make([]byte, a.ContentLength)
		_, err = io.ReadFull(source, a.body)
	} else {
		a.body, err = io.ReadAll(http.MaxBytesReader(nil, io.NopCloser(source), maxBytes))
	}
	return err
}

// problem returns a node's error, if this is one.
func (a *answer) problem() *Error {
	if a.StatusCode < 400 {
		return nil
	}
	var document struct{ Type, Title, Detail string }
	if json.Unmarshal(a.body, &document) != nil || document.Title == "" || !strings.HasPrefix(document.Type, problemPrefix) {
		return nil
	}
	return a.failure(a.StatusCode, document.Type, document.Detail)
}

func (a *answer) foreign() *Error {
	if target := a.Header.Get("Location"); target != "" && a.StatusCode/100 == 3 {
		return a.failure(a.StatusCode, "", fmt.Sprintf(
			"this is a redirect to %.200q, which the client doesn't follow: check the address and any proxy", target))
	}
	return a.failure(a.StatusCode, "", fmt.Sprintf(
		"this is not the answer of a Kvorum node: check the address and any proxy. It begins %.200q", a.body))
}

func (a *answer) failure(status int, problemType, detail string) *Error {
	seconds, _ := strconv.Atoi(a.Header.Get("Retry-After"))
	return &Error{
		Endpoint:   a.endpoint.String(),
		Status:     status,
		Type:       strings.TrimPrefix(problemType, problemPrefix),
		Detail:     detail,
		retryAfter: time.Duration(min(seconds, maxRetryAfterSeconds)) * time.Second,
	}
}

func (a *answer) isCompressed() bool {
	coding := a.Header.Get("Content-Encoding")
	return coding != "" && !strings.EqualFold(coding, "identity")
}

func (a *answer) hasType(mediaType string) bool {
	given, _, _ := strings.Cut(a.Header.Get("Content-Type"), ";")
	return strings.EqualFold(strings.TrimSpace(given), mediaType) && !a.isCompressed()
}

// entry reads the success of an operation on one key. It relies only on what proxies keep.
func (a *answer) entry(op Op) (entry Entry, ok bool) {
	tag := a.Header.Get("Etag")
	entry = Entry{Key: op.key, Value: a.body, ETag: parseETag(tag)}
	if text := a.Header.Get("Kvorum-Ttl-Ms"); text != "" {
		entry.TTL, _ = time.ParseDuration(text + "ms")
	}
	if entry.ETag == 0 && (tag != "" || a.Header.Get("Cache-Control") != "no-cache") {
		return entry, false
	}
	isWritten := a.StatusCode == http.StatusOK || a.StatusCode == http.StatusCreated
	switch op.kind {
	case "get", "head": // web pages can have numbers as ETags, too
		return entry, a.StatusCode == http.StatusOK && !a.isCompressed() &&
			(a.hasType("application/octet-stream") || entry.ETag != 0 && !a.hasType("text/html"))
	case "delete":
		return entry, a.StatusCode == http.StatusNoContent
	case "add":
		_, err := entry.Int()
		return entry, isWritten && err == nil
	}
	return entry, isWritten && len(a.body) == 0
}

// rows reads JSON lines, of which the answer must have at least so many.
func (a *answer) rows(atLeast int) ([]row, *Error) {
	if a.StatusCode != http.StatusOK && a.StatusCode != http.StatusPreconditionFailed || !a.hasType("application/x-ndjson") {
		return nil, a.foreign()
	}
	rows := make([]row, 0, max(atLeast, min(bytes.Count(a.body, []byte("\n")), pageRows+1))) // a cursor may follow a page
	for line := range bytes.Lines(a.body) {
		rows = append(rows, row{})
		if err := rows[len(rows)-1].parse(line); err != nil {
			return nil, &Error{Endpoint: a.endpoint.String(), cause: err}
		}
	}
	if len(rows) < atLeast {
		return nil, &Error{Endpoint: a.endpoint.String(), cause: io.ErrUnexpectedEOF}
	}
	return rows, nil
}

// parseETag returns 0 for one that no node sends. Proxies turn "7" into W/"7" or "7-gzip".
func parseETag(text string) ETag {
	digits, coding, _ := strings.Cut(strings.Trim(strings.TrimPrefix(text, "W/"), `"`), "-")
	switch strings.TrimLeft(coding, "-") {
	case "", "gzip", "br", "zstd", "deflate":
		if number, err := strconv.ParseUint(digits, 10, 64); err == nil {
			return ETag(number)
		}
	}
	return 0
}
