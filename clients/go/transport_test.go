package kvorum_test

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

func sendETag(w http.ResponseWriter, _ *http.Request) { w.Header().Set("ETag", `"7"`) }

func TestANameFailsOverAmongItsAddresses(t *testing.T) {
	frozen := must(net.Listen("tcp", "127.0.0.1:0")) // the kernel accepts, and nobody reads
	t.Cleanup(func() { frozen.Close() })
	plain, secure := httptest.NewServer(http.HandlerFunc(sendETag)), httptest.NewTLSServer(http.HandlerFunc(sendETag))
	t.Cleanup(plain.Close)
	t.Cleanup(secure.Close)
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw}))
	faults := map[string]func(context.Context) (net.Conn, error){
		"refuses":        func(context.Context) (net.Conn, error) { return nil, errors.New("refused") },
		"never connects": func(ctx context.Context) (net.Conn, error) { <-ctx.Done(); return nil, ctx.Err() },
		"is frozen":      func(context.Context) (net.Conn, error) { return net.Dial("tcp", frozen.Addr().String()) },
	}
	for name, fault := range faults {
		for scheme, sound := range map[string]*httptest.Server{"http": plain, "https": secure} {
			t.Run(scheme+" "+name, func(t *testing.T) {
				t.Parallel()
				// The test server's certificate has this name. Nothing resolves or dials it.
				shop := connect(t, kvorum.Config{Endpoints: []string{scheme + "://example.com"}, CA: ca, Timeout: 6 * time.Second})
				shop.SetNetwork([]string{"first", "second"}, func(ctx context.Context, network, address string) (net.Conn, error) {
					if strings.HasPrefix(address, "first") {
						return fault(ctx)
					}
					return net.Dial(network, sound.Listener.Addr().String())
				})
				must(shop.Put(t.Context(), "a", nil))
			})
		}
	}
}

func TestACallersShortLimitBlamesNoNode(t *testing.T) {
	for _, ending := range []string{"deadline", "no-leader", "outcome-unknown"} {
		t.Run(ending, func(t *testing.T) {
			var hurriedHost atomic.Value
			var again atomic.Bool
			hurried, cancel := context.WithTimeout(t.Context(), 700*time.Millisecond)
			defer cancel()
			handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch {
				case !strings.HasSuffix(r.URL.Path, "hurried"):
					again.CompareAndSwap(false, hurriedHost.Load() == r.Host)
					sendETag(w, r)
				case !hurriedHost.CompareAndSwap(nil, r.Host):
					sendETag(w, r)
				case ending == "deadline":
					<-r.Context().Done()
				default:
					sendProblem(w, map[string]int{"no-leader": 503, "outcome-unknown": 504}[ending], ending)
				}
			})
			shop := connect(t, kvorum.Config{Endpoints: []string{serve(t, handler), serve(t, handler)}})
			began := time.Now()
			if err := errOf(shop.Put(hurried, "hurried", nil)); hurriedHost.Load() == nil || time.Since(began) >= time.Second {
				t.Skip("the machine is too busy for a short limit: ", err)
			}
			for range 2 {
				must(shop.Put(t.Context(), "a", nil))
			}
			equal(t, again.Load(), true)
		})
	}
}

func TestShortWaitsForASilentNodeAddUp(t *testing.T) {
	t.Parallel()
	silent, sound := startNode(t, "silence"), startNode(t, answer("ok get"))
	shop := connect(t, kvorum.Config{Endpoints: []string{silent.url, sound.url}})
	for range 30 {
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(300*time.Millisecond, cancel)
		if err := errOf(shop.Get(ctx, "a")); err != nil {
			is(t, err, context.Canceled)
		}
	}
	if asked := len(silent.requests()); asked > 4 {
		t.Errorf("the silent node has got %d requests", asked)
	}
}

// An http.Transport repeats some requests by itself when a connection that it has reused breaks.
func TestNoTransportHidesALostAnswer(t *testing.T) {
	for name, transport := range transports(t) {
		for _, options := range [][]kvorum.Option{nil, {kvorum.IdempotencyKey("k")}} {
			for _, value := range []string{"", "x"} {
				t.Run(fmt.Sprint(name, len(options), value), func(t *testing.T) {
					var requests atomic.Int32
					url := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
						switch requests.Add(1) {
						case 1:
							sendETag(w, r)
						case 2:
							equal(t, r.Header.Get("Idempotency-Key") == "k", options != nil)
							panic(http.ErrAbortHandler)
						default:
							sendProblem(w, 403, "forbidden")
						}
					}))
					shop := connect(t, kvorum.Config{Endpoints: []string{url}, Transport: transport})
					must(shop.Put(t.Context(), "a", nil))
					is(t, errOf(shop.Put(t.Context(), "a", []byte(value), options...)), kvorum.ErrOutcomeUnknown)
				})
			}
		}
	}
}

func TestAWriteIsInDoubtUnlessItsTransportNeverHadAConnection(t *testing.T) {
	refuse := func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("refused") }
	all := map[string]http.RoundTripper{
		"direct":   nil,
		"standard": &http.Transport{DialContext: refuse},
		"unknown":  roundTripperFunc(func(*http.Request) (*http.Response, error) { return nil, errors.New("failed") }),
	}
	url := startNode(t, answer("ok put")).url
	for name, transport := range all {
		shop := connect(t, kvorum.Config{Endpoints: []string{url}, Transport: transport, Timeout: 300 * time.Millisecond})
		shop.SetNetwork([]string{"only"}, refuse)
		err := errOf(shop.Put(t.Context(), "a", nil))
		is(t, err, context.DeadlineExceeded)
		equal(t, errors.Is(err, kvorum.ErrOutcomeUnknown), name == "unknown")
	}
}

func TestATransportMayReadTheBodyAfterTheCall(t *testing.T) {
	var body io.Reader
	ctx, cancel := context.WithCancel(t.Context())
	shop := connect(t, kvorum.Config{Transport: roundTripperFunc(func(r *http.Request) (*http.Response, error) {
		body = r.Body
		cancel()
		return nil, r.Context().Err()
	})})
	value := []byte("intact")
	is(t, errOf(shop.Put(ctx, "a", value)), context.Canceled)
	copy(value, "broken")
	equal(t, string(must(io.ReadAll(body))), "intact")
}

func TestAnErrorNamesTheTargetOfARedirect(t *testing.T) {
	err := errOf(startNode(t, answer("307 proxy")).keyspace(t).Get(t.Context(), "a"))
	equal(t, strings.Contains(fmt.Sprint(err), `redirect to "/login"`), true)
}

func TestTheUserAgentHasTheVersionUnlessTheApplicationNamesAnother(t *testing.T) {
	version := regexp.MustCompile(`(?m)^  <version>([0-9.]+)`).FindSubmatch(must(os.ReadFile("../../pom.xml")))[1]
	for want, headers := range map[string]http.Header{"kvorum-go/" + string(version): nil, "shop": {"user-agent": {"shop"}}} {
		node := startNode(t, answer("ok get"))
		must(connect(t, kvorum.Config{Endpoints: []string{node.url}, Headers: headers}).Get(t.Context(), "a"))
		equal(t, node.requests()[0].Header["User-Agent"], []string{want})
	}
}

func TestHeadersThatWouldBreakARequestAreRefused(t *testing.T) {
	for name, value := range map[string]string{
		"": "secret", "A: secret": "", "A": "secret\r\nB: b", "B": "secret\x00", "authorization": "secret",
		"Content-Length": "secret", "If-Match": "secret", "X-Idempotency-Key": "secret",
	} {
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
