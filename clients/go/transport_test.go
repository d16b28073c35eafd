package kvorum_test

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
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

func TestACallerThatLeavesDoesNotLeadBackToAFrozenAddress(t *testing.T) {
	for name, leave := range map[string]func(context.Context, *testing.T, *kvorum.Keyspace){
		"a cancelled call": func(ctx context.Context, t *testing.T, shop *kvorum.Keyspace) {
			is(t, errOf(shop.Get(ctx, "cancel")), context.Canceled)
		},
		"a watch": func(ctx context.Context, t *testing.T, shop *kvorum.Keyspace) {
			for event, err := range must(shop.Watch(ctx, kvorum.WatchOptions{From: "c0"})) {
				must(event, err)
				break
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				frozenDials := 0
				shop := connect(t, kvorum.Config{Endpoints: []string{"in-memory"}})
				shop.SetNetwork([]string{"frozen", "sound"}, func(_ context.Context, _, address string) (net.Conn, error) {
					if strings.HasPrefix(address, "frozen") {
						frozenDials++
						return connectInMemory(func(*http.Request) string { return "" }), nil
					}
					return connectInMemory(func(r *http.Request) string {
						switch {
						case strings.HasSuffix(r.URL.Path, "cancel"):
							cancel()
							return ""
						case r.URL.Query().Has("from"):
							return answer("change")
						}
						return answer("ok get")
					}), nil
				})
				must(shop.Get(t.Context(), "a"))
				time.Sleep(time.Second) // the simulated clock stands still otherwise
				leave(ctx, t, shop)
				must(shop.Get(t.Context(), "a"))
				equal(t, frozenDials, 1)
			})
		})
	}
}
