package kvorum

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// These headers would change what a request does, or how its answer is read. With X-Idempotency-Key,
// an [http.Transport] would repeat writes.
var reservedHeaders = []string{
	"Accept", "Accept-Encoding", "Authorization", "Connection", "Content-Encoding", "Content-Length", "Content-Type",
	"Expect", "Host", "Idempotency-Key", "If-Match", "If-None-Match", "Last-Event-Id", "Prefer", "Trailer",
	"Transfer-Encoding", "Upgrade", "X-Idempotency-Key",
}

var headerNamePattern = regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")

// commonHeader checks the application's headers, and returns the headers that every request has. An
// error never quotes a value, which may be a secret.
func commonHeader(extra http.Header) (http.Header, error) {
	header := http.Header{"Accept-Encoding": {"identity"}}
	for name, values := range extra {
		if !headerNamePattern.MatchString(name) { // it may be a whole line, with the value
			return nil, errors.New("the name of a header is empty, or has a character such as a blank or a colon")
		}
		if slices.Contains(reservedHeaders, http.CanonicalHeaderKey(name)) {
			return nil, fmt.Errorf("an application can't set the header %s", name)
		}
		for _, value := range values {
			if !isPrintableASCII(value) {
				return nil, fmt.Errorf("the value of the header %s is not printable ASCII", name)
			}
			header.Add(name, value)
		}
	}
	if header.Get("User-Agent") == "" {
		header.Set("User-Agent", "kvorum-go/"+version)
	}
	return header, nil
}

func isPrintableASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}
