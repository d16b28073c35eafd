package kvorum_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"hash/crc32"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kvorum.dev/kvorum"
)

func TestTheUserAgentHasTheVersionUnlessTheApplicationNamesAnother(t *testing.T) {
	version := regexp.MustCompile(`(?m)^  <version>([0-9.]+)`).FindSubmatch(must(os.ReadFile("../../pom.xml")))[1]
	for want, headers := range map[string]http.Header{"kvorum-go/" + string(version): nil, "shop": {"user-agent": {"shop"}}} {
		node := startNode(t, answer("ok get"))
		must(connect(t, kvorum.Config{Endpoints: []string{node.url}, Headers: headers}).Get(t.Context(), "a"))
		equal(t, node.requests()[0].Header["User-Agent"], []string{want})
	}
}

func TestHeadersThatWouldBreakARequestAreRefused(t *testing.T) {
	headers := map[string]string{"": "secret", "A: secret": "", "A": "secret\r\nB: b", "B": "secret\x00"}
	for _, name := range table.ReservedHeaders {
		headers[strings.ToUpper(name)] = "secret"
	}
	for name, value := range headers {
		_, err := kvorum.New(kvorum.Config{Headers: http.Header{name: {value}}})
		if err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("the header %q gives the error %v", name, err)
		}
	}
}

func TestPrintingShowsNoSecret(t *testing.T) {
	start := fmt.Sprintf("kvt_%012d_%064d_", 0, 0)
	token := fmt.Sprintf("%s%08x", start, crc32.ChecksumIEEE([]byte(start)))
	config := kvorum.Config{Token: token, Headers: http.Header{"X-Gateway-Key": {"sesame"}}}
	client := must(kvorum.New(config))
	defer client.Close()
	var text bytes.Buffer
	for _, value := range []any{config, &config, kvorum.Config{TokenFile: token}, client, client.Keyspace("default")} {
		for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%d"} {
			fmt.Fprintf(&text, verb, value)
			fmt.Fprintf(&text, verb, struct{ Field any }{value})
		}
		slog.New(slog.NewTextHandler(&text, nil)).Info("", "value", value)
		slog.New(slog.NewJSONHandler(&text, nil)).Info("", "value", value)
	}
	equal(t, regexp.MustCompile("kvt_|sesame").FindString(text.String()), "")
	equal(t, strings.Contains(text.String(), "X-Gateway-Key"), true)
}

func TestAnEndpointWithoutASchemeSpeaksTLSIfTLSIsConfigured(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	server.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	caFile := filepath.Join(t.TempDir(), "ca.crt")
	equal(t, os.WriteFile(caFile, []byte(ca), 0o600), nil)
	withCertificate := &http.Transport{TLSClientConfig: &tls.Config{Certificates: server.TLS.Certificates}}
	for name, each := range map[string]struct {
		config   kvorum.Config
		endpoint string
		want     string
	}{
		"nothing":       {kvorum.Config{}, "kv:8443", "http"},
		"a CA":          {kvorum.Config{CA: ca}, "kv:8443", "https"},
		"a file of CAs": {kvorum.Config{CAFile: caFile}, "kv:8443", "https"},
		"a name":        {kvorum.Config{TLSName: "kv"}, "kv:8443", "https"},
		"a certificate": {kvorum.Config{Transport: withCertificate}, "kv:8443", "https"},
		"a scheme":      {kvorum.Config{CA: ca}, "http://kv:8080", "http"},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		schemes := make(schemeRecorder, 1)
		each.config.Endpoints = []string{each.endpoint}
		each.config.WrapTransport = func(http.RoundTripper) http.RoundTripper { return schemes }
		keyspace := connect(t, each.config)
		go keyspace.Get(ctx, "a")
		if got := <-schemes; got != each.want {
			t.Errorf("with %s, the scheme is %s", name, got)
		}
		cancel()
	}
}

// A schemeRecorder sends nothing, and keeps the scheme of the first request.
type schemeRecorder chan string

func (r schemeRecorder) RoundTrip(request *http.Request) (*http.Response, error) {
	select {
	case r <- request.URL.Scheme:
	default:
	}
	<-request.Context().Done()
	return nil, request.Context().Err()
}
