package kvorum

import (
	"crypto/x509"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"
)

const (
	tokenPrefix    = "kvt_"
	reloadInterval = 10 * time.Second
)

// A token ends with the CRC-32 of what precedes it.
var tokenPattern = regexp.MustCompile(`(kvt_\w{78})([0-9a-f]{8})`)

// A credential follows its file. While the file is unusable, the last content stays in use.
type credential[T any] struct {
	file  string
	parse func(string) (T, error)

	mu     sync.Mutex
	text   string
	value  T
	readAt time.Time
	warned bool
}

func loadCredential[T any](file, text string, parse func(string) (T, error)) (*credential[T], error) {
	c := &credential[T]{file: file, parse: parse}
	var err error
	switch {
	case tokenPattern.MatchString(file):
		err = errors.New("a token was given in place of the name of a file")
	case file != "":
		err = c.read()
	case text != "":
		c.value, err = parse(text)
	}
	return c, err
}

func (c *credential[T]) get(maxAge time.Duration) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.file != "" && time.Since(c.readAt) >= maxAge {
		err := c.read()
		if err != nil && !c.warned {
			slog.Warn("kvorum: a file is unusable, and its last content stays in use", "error", err)
		}
		c.warned = err != nil
	}
	return c.value
}

func (c *credential[T]) read() error {
	c.readAt = time.Now()
	text, err := os.ReadFile(c.file)
	if err != nil || c.text != "" && c.text == string(text) {
		return err
	}
	value, err := c.parse(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", c.file, err)
	}
	c.text, c.value = string(text), value
	return nil
}

// parseToken allows UTF-16, and text such as the header's name around the token.
func parseToken(text string) (string, error) {
	found := tokenPattern.FindStringSubmatch(strings.ReplaceAll(text, "\x00", ""))
	if found == nil || found[2] != fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(found[1]))) {
		return "", errors.New("no whole token: one begins with kvt_ and has 90 characters")
	}
	return found[0], nil
}

func parseCAs(text string) (*x509.CertPool, error) {
	cas := x509.NewCertPool()
	if !cas.AppendCertsFromPEM([]byte(strings.ReplaceAll(text, "\ufeff", ""))) {
		return nil, errors.New("no certificate in PEM")
	}
	return cas, nil
}
