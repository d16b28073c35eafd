package kvorum

import (
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"
)

// Config says where a cluster is and how to sign in. Its zero value reaches "kv local".
//
// When fmt or slog prints a Config, the text has neither the token nor the values of the headers.
type Config struct {
	// Endpoints are the URLs of nodes or load balancers. One without a scheme speaks TLS if a CA or
	// TLSName is set, or if Transport is an [http.Transport] with CAs or a client certificate.
	Endpoints []string
	// Token is a user's token. TokenFile takes precedence, and may be replaced at any time.
	Token, TokenFile string
	// CA has the cluster's CAs as PEM. CAFile takes precedence, and may be replaced at any time.
	// Without both, the system's CAs apply.
	CA, CAFile string
	// TLSName is the name that a node's certificate must have, in place of the endpoint's host.
	TLSName string
	// Timeout limits a call with all its attempts, unless its context ends sooner. It is 10 s by
	// default, and at most a minute.
	Timeout time.Duration
	// MaxCalls is the number of calls under way, 64 by default; further ones wait. Calls that are
	// joined into one request count as one. Watches and locks don't count.
	MaxCalls int
	// DisableJoining gives each call a request of its own. By default, concurrent calls for keys of
	// the same shard share a request.
	DisableJoining bool
	// Headers are added to each request, such as the key of a gateway or another User-Agent. [New]
	// refuses the headers that change the meaning of a request, such as Authorization and If-Match.
	Headers http.Header

	// Transport sends the requests in place of the client's own connections, for example through a
	// proxy or with a client certificate. It then resolves names and checks certificates, so CA,
	// CAFile and TLSName have no effect. It must not repeat a request or follow a redirect. An
	// [http.Transport] is safe with HTTP/1.1. With HTTP/2 it repeats any request whose stream a proxy
	// resets, so turn that off in its Protocols.
	//
	// A request has the values of its call's context. A request for joined calls has the values of
	// only one of these calls.
	Transport http.RoundTripper `json:"-" yaml:"-"`
	// WrapTransport gets Transport, or else the client's own transport, and returns the one to use.
	// It suits tracing and metrics. The rules for Transport apply to its result.
	WrapTransport func(http.RoundTripper) http.RoundTripper `json:"-" yaml:"-"`
}

// ConfigFromEnv reads KVORUM_ENDPOINTS, KVORUM_TOKEN, KVORUM_TOKEN_FILE, KVORUM_CA_PEM, KVORUM_CA and
// KVORUM_TLS_NAME. The Secret of a KVUser has all that a pod needs of them.
func ConfigFromEnv() Config {
	get := func(name string) string { return strings.TrimSpace(os.Getenv("KVORUM_" + name)) }
	config := Config{
		Endpoints: strings.Fields(strings.ReplaceAll(get("ENDPOINTS"), ",", " ")),
		TokenFile: get("TOKEN_FILE"),
		CA:        get("CA_PEM"),
		CAFile:    get("CA"),
		TLSName:   get("TLS_NAME"),
	}
	// Generated clients need some text in this variable even for a cluster without authentication.
	if token := get("TOKEN"); strings.Contains(token, tokenPrefix) {
		config.Token = token
	}
	return config
}

// defaultScheme is that of an endpoint like host:port. Without TLS its token would travel in the clear,
// although the application has named a CA.
func (c Config) defaultScheme() string {
	wantsTLS := c.CA != "" || c.CAFile != "" || c.TLSName != ""
	if transport, ok := c.Transport.(*http.Transport); ok {
		// A transport sets this field at its first request, perhaps on another goroutine. Clone waits for that.
		if own := transport.Clone().TLSClientConfig; own != nil {
			wantsTLS = wantsTLS || own.RootCAs != nil || len(own.Certificates) > 0 || own.GetClientCertificate != nil
		}
	}
	if wantsTLS {
		return "https"
	}
	return "http"
}

// Format prints the same text for every verb, without the token and the values of the headers.
func (c Config) Format(state fmt.State, _ rune) { fmt.Fprint(state, c.LogValue()) }

// LogValue describes the configuration without the token and the values of the headers.
func (c Config) LogValue() slog.Value {
	return slog.GroupValue(
		slog.Any("Endpoints", c.Endpoints),
		slog.Bool("HasToken", c.Token != ""),
		slog.String("TokenFile", tokenPattern.ReplaceAllString(c.TokenFile, "(a token)")),
		slog.Bool("HasCA", c.CA != ""),
		slog.String("CAFile", c.CAFile),
		slog.String("TLSName", c.TLSName),
		slog.Duration("Timeout", c.Timeout),
		slog.Int("MaxCalls", c.MaxCalls),
		slog.Bool("DisableJoining", c.DisableJoining),
		slog.Any("Headers", slices.Sorted(maps.Keys(c.Headers))),
		slog.Bool("HasTransport", c.Transport != nil || c.WrapTransport != nil),
	)
}
