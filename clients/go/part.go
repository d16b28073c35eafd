package kvorum

import (
	"context"
	"net/http"
	"slices"
	"time"
)

const (
	maxPartLines = 256 // for one number of a writer
	maxPartBytes = 1 << 20
)

// A line is an operation in a batch.
type line struct {
	key     string
	isWrite bool
	text    []byte

	hasEnded bool
	result   Result
	// lastFailure is the reason why the line is still open after an attempt.
	lastFailure *Error
	// inDoubt is set while an attempt may have applied the line.
	inDoubt bool

	// These are for joined calls, of which several may share a line.
	isAwaited, isDelivered bool
}

func (l *line) fail(err error) {
	l.hasEnded, l.result = true, Result{Entry{Key: l.key}, unknownIf(l.inDoubt, err)}
}

func (l *line) noteFailure(failure *Error) {
	l.lastFailure, l.inDoubt = failure, l.inDoubt || l.isWrite && failure.mayHaveApplied()
}

// read ends the line with its row of an answer, unless that has a failure which is not a result.
func (l *line) read(a *answer, r *row) *Error {
	r.Key = l.key
	if r.Status/100 == 2 {
		l.hasEnded, l.result = true, Result{Entry: r.entry()}
		return nil
	}
	failure := a.failure(r.Status, r.Type, r.Detail)
	failure.Key, failure.limit = l.key, r.Limit
	if r.Status == http.StatusGatewayTimeout && r.Type == "" { // nodes leave out this type in a batch
		failure.Type, failure.Detail = "outcome-unknown", "the write was not confirmed in time"
	}
	if failure.isResult() {
		l.hasEnded, l.result = true, Result{r.entry(), failure}
	}
	return failure
}

var batchHeader = []headerField{{"Content-Type", "application/x-ndjson"}}

func (k *Keyspace) batchRequest(lines []*line) request {
	return request{
		method:  http.MethodPost,
		path:    "/kv/" + k.name,
		header:  batchHeader,
		isWrite: slices.ContainsFunc(lines, func(l *line) bool { return l.isWrite }),
	}
}

func bodyOf(lines []*line) []byte {
	size := 0
	for _, l := range lines {
		size += len(l.text)
	}
	body := make([]byte, 0, size)
	for _, l := range lines {
		body = append(body, l.text...)
	}
	return body
}

// A part is a call that sends independent lines as one batch. Each attempt has the lines that are still
// open. The lines of a part with writes have different keys.
type part struct {
	*call
	open []*line
}

func (k *Keyspace) newPart(lines []*line, deadline time.Time) *part {
	return &part{&call{request: k.batchRequest(lines), keyspace: k, deadline: deadline}, slices.Clone(lines)}
}

// attempt returns nil if no line is open any more.
func (p *part) attempt(ctx context.Context) *Error {
	hasRows := false
	p.body = bodyOf(p.open)
	p.read = func(a *answer) *Error {
		rows, failure := a.rows(len(p.open) + 1)
		if failure != nil {
			return failure
		}
		hasRows = true
		return p.readRows(a, rows)
	}
	failure := p.call.attempt(ctx)
	if !hasRows {
		for _, l := range p.open {
			l.noteFailure(failure)
		}
	}
	p.open = slices.DeleteFunc(p.open, func(l *line) bool { return l.hasEnded })
	p.setDoubt(slices.ContainsFunc(p.open, func(l *line) bool { return l.inDoubt }))
	return failure
}

// readRows returns the worst failure among the lines that stay open.
func (p *part) readRows(a *answer, rows []row) (worst *Error) {
	for i, l := range p.open {
		failure := l.read(a, &rows[i])
		if l.hasEnded {
			continue
		}
		l.noteFailure(failure)
		switch {
		case !failure.isTransient() || l.inDoubt && !p.isRepeatable():
			l.fail(failure)
		case worst == nil || failure.mayHaveApplied():
			worst = failure
		}
	}
	return worst
}
