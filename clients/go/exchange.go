package kvorum

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"os"
	"sync/atomic"
	"time"
)

// A larger body may take long to send, so the exchange watches its progress.
const smallBodyBytes = 64 << 10

// An exchange is one attempt of a call: a request to one endpoint, and its answer.
type exchange struct {
	client   *Client
	endpoint *endpoint
	request  request
	token    string

	deadline      time.Time
	maxConnecting time.Duration
	maxSilence    time.Duration
	nodeTimeout   time.Duration // after it, the node gives up; 0 if the request names none
	waitsInLine   bool          // then the node's silence says nothing about its health

	began            time.Time
	cancel           context.CancelCauseFunc
	watchdog         *time.Timer // cancels the request
	wantsConn        atomic.Bool
	hasConn          atomic.Bool
	wasGivenUp       bool // the client or its caller has stopped waiting for the answer
	hasStreamStarted bool
}

// run returns nil for a success. It notes what the exchange has shown about the endpoint's health.
func (x *exchange) run(ctx context.Context) *Error {
	x.began = time.Now()
	if !x.waitsInLine {
		x.endpoint.beginAttempt(x.began)
		defer func() { x.endpoint.endAttempt(time.Now()) }()
	}

	ctx, x.cancel = context.WithCancelCause(ctx)
	x.watchdog = time.AfterFunc(min(x.maxSilence, x.deadline.Sub(x.began)), func() { x.cancel(os.ErrDeadlineExceeded) })
	defer func() {
		if !x.hasStreamStarted {
			x.watchdog.Stop()
			x.cancel(nil)
		}
	}()
	failure := x.sendAndRead(ctx)
	x.judgeEndpoint(failure)
	return failure
}

func (x *exchange) sendAndRead(ctx context.Context) *Error {
	explain := explainOf(ctx)
	if explain != nil && x.request.openStream == nil {
		x.request.query = append(x.request.query, "explain=true")
	}
	response, err := x.send(ctx)
	if err != nil {
		failure := x.noAnswer(ctx, err)
		// A transport that reports nothing to httptrace may have sent the request.
		failure.unsent = x.wantsConn.Load() && !x.hasConn.Load()
		return failure
	}
	x.onAnswerProgress()
	a := &answer{Response: response, endpoint: x.endpoint.url}
	if x.request.openStream != nil && a.StatusCode == http.StatusOK && a.hasType("text/event-stream") {
		x.watchdog.Stop()
		x.hasStreamStarted = true
		a.Body = &streamBody{source: a.Body, watchdog: x.watchdog, cancel: x.cancel}
		x.request.openStream(a)
		return nil
	}
	defer a.Body.Close()
	if explain != nil && a.Header.Get("Server-Timing") != "" {
		explain(a.Header.Get("Server-Timing"))
	}
	if x.request.method == http.MethodHead {
		a.ContentLength = 0 // the header names the size of a body that doesn't come
	}
	if err := a.readBody(progressReader{a.Body, x.onAnswerProgress}, cmp.Or(x.request.maxAnswerBytes, maxBodyBytes)); err != nil {
		if x.request.maxAnswerBytes == 0 || !errors.As(err, new(*http.MaxBytesError)) {
			return x.noAnswer(ctx, err)
		}
		x.cancel(nil) // the client leaves the connection, which has not failed
		failure := a.failure(a.StatusCode, "", "the answer is too long for joined calls")
		failure.isTooLong = true
		return failure
	}
	failure := a.problem()
	if failure == nil {
		failure = x.request.read(a)
	}
	if failure != nil && failure.isOutage() {
		x.cancel(nil) // this closes the connection; behind a Service, a new one may lead to another node
	}
	return failure
}

func (x *exchange) send(ctx context.Context) (*http.Response, error) {
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) {
			x.wantsConn.Store(true)
			if x.maxConnecting < x.maxSilence {
				x.watchdog.Reset(x.maxConnecting)
			}
		},
		GotConn: func(httptrace.GotConnInfo) {
			x.hasConn.Store(true)
			x.onProgress()
		},
	})
	request, err := x.client.newHTTPRequest(ctx, x.endpoint, &x.request, x.token)
	if err != nil {
		return nil, err
	}
	if request.ContentLength > smallBodyBytes {
		request.Body = io.NopCloser(progressReader{request.Body, x.onProgress})
	}
	return x.client.transport.RoundTrip(request)
}

func (x *exchange) onProgress() { x.watchdog.Reset(min(x.maxSilence, time.Until(x.deadline))) }

func (x *exchange) onAnswerProgress() {
	x.endpoint.heardAt(time.Now())
	x.onProgress()
}

func (x *exchange) noAnswer(ctx context.Context, err error) *Error {
	// A dial can notice the caller's deadline before the context does.
	x.wasGivenUp = ctx.Err() != nil || !time.Now().Before(x.deadline)
	cause := cmp.Or(ctx.Err(), err)
	if context.Cause(ctx) == os.ErrDeadlineExceeded {
		cause = os.ErrDeadlineExceeded
	}
	return &Error{Endpoint: x.endpoint.url.String(), cause: cause}
}

// judgeEndpoint blames the endpoint for a failure, unless a caller's short limit explains the failure.
func (x *exchange) judgeEndpoint(failure *Error) {
	now := time.Now()
	switch {
	case failure == nil || !failure.isTransient():
		x.endpoint.avoid(now, 0)
		return
	case x.wasGivenUp && !x.endpoint.isSilent(now) && !(x.waitsInLine && now.Sub(x.began) >= x.maxSilence):
		return
	case failure.isTimeout() && x.nodeTimeout > 0 && x.nodeTimeout < silentAfter:
		return
	case failure.Status == 0:
		x.endpoint.avoid(now, avoidSilent)
	default:
		x.endpoint.avoid(now, min(max(failure.retryAfter, avoidRefusing), avoidSilent))
	}
	if failure.isOutage() {
		// Behind a Service, the connections that have had an answer meanwhile lead to other nodes.
		x.client.direct.closeIdle(originOf(x.endpoint.url), x.began)
	}
}

// A progressReader reports each read that yields bytes.
type progressReader struct {
	source     io.Reader
	onProgress func()
}

func (r progressReader) Read(p []byte) (int, error) {
	n, err := r.source.Read(p)
	if n > 0 {
		r.onProgress()
	}
	return n, err
}
