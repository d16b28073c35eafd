package kvorum

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
)

// A Result belongs to the operation at the same position. Err is what a single call would return.
type Result struct {
	Entry
	Err error
}

// Atomic applies up to 512 operations together, or none of them. It then returns the error of the
// first that has failed. A missing key doesn't fail it: such a get or delete has [ErrNotFound] in its
// result.
//
// It takes either gets or writes, and checks beside both. [Keyspace.Transact] reads and writes.
func (k *Keyspace) Atomic(ctx context.Context, ops ...Op) ([]Result, error) {
	return k.AtomicWith(ctx, ops)
}

// AtomicWith is [Keyspace.Atomic] with the option [IdempotencyKey].
func (k *Keyspace) AtomicWith(ctx context.Context, ops []Op, options ...Option) ([]Result, error) {
	if slices.ContainsFunc(options, func(option Option) bool { return option.header != idempotencyHeader }) {
		return nil, errors.New("kvorum: an atomic batch takes only IdempotencyKey")
	}
	if slices.ContainsFunc(ops, Op.isWrite) && slices.ContainsFunc(ops, func(op Op) bool { return op.kind == "get" }) {
		// A repeat would return the values of that later time.
		return nil, errors.New("kvorum: an atomic batch takes gets or writes, not both: use Transact")
	}
	return k.atomic(ctx, ops, options)
}

func (k *Keyspace) atomic(ctx context.Context, ops []Op, options []Option) ([]Result, error) {
	if len(ops) == 0 {
		return nil, nil
	}
	lines := newLines(ops)
	for _, l := range lines {
		if l.hasEnded {
			return nil, l.result.Err
		}
	}
	r := k.batchRequest(lines)
	if err := r.addOptions(options); err != nil {
		return nil, err
	}
	var aborted error
	r.query, r.body = []string{"atomic=true"}, bodyOf(lines)
	r.read = func(a *answer) *Error {
		rows, failure := a.rows(len(lines) + 1)
		if failure != nil {
			return failure
		}
		for i, l := range lines {
			if f := l.read(a, &rows[i]); f != nil && f.Type != "not-done" && f.Type != "key-not-found" {
				aborted = cmp.Or[error](aborted, f)
			}
		}
		if aborted == nil && a.StatusCode != http.StatusOK {
			return a.foreign()
		}
		return nil
	}
	if err := k.newCall(ctx, r).run(ctx); err != nil || aborted != nil {
		return nil, cmp.Or(err, aborted)
	}
	return resultsOf(lines), nil
}

// Batch sends any number of operations on different keys in few requests. Each request has the client's
// timeout, and waits for a rate limit for as long as the context allows.
//
// Each operation succeeds or fails by itself, so there is always a result for each. The error is the
// first of these that is [ErrOutcomeUnknown], or else the first but [ErrNotFound].
func (k *Keyspace) Batch(ctx context.Context, ops ...Op) ([]Result, error) {
	lines := newLines(ops)
	unsent := slices.DeleteFunc(slices.Clone(lines), func(l *line) bool { return l.hasEnded })
	err := requireDifferentKeys(ops)
	for len(unsent) > 0 && err == nil {
		count := 0
		for size := 0; count < min(len(unsent), maxPartLines) && size < maxPartBytes; count++ {
			size += len(unsent[count].text)
		}
		err, unsent = k.sendPart(ctx, unsent[:count]), unsent[count:]
	}
	failAll(unsent, err)
	results := resultsOf(lines)
	return results, worstError(results)
}

// sendPart ends all the lines. It returns an error if further parts would fail in the same way.
func (k *Keyspace) sendPart(ctx context.Context, lines []*line) error {
	p := k.newPart(lines, deadlineOf(ctx, k.client.timeout))
	p.onRateLimit = waitBeyondTimeout
	err := p.repeat(ctx, p.attempt)
	rejection := lastAttempt(err)
	switch {
	case rejection == nil || !rejection.mayBeDueToOneLine():
		failAll(p.open, err)
		return err
	case len(p.open) == 1:
		rejection.Key = p.open[0].key
	case !p.inDoubt:
		return k.sendHalves(ctx, p.open)
	}
	failAll(p.open, err)
	return nil
}

// sendHalves narrows down the line for which a node has rejected a whole part.
func (k *Keyspace) sendHalves(ctx context.Context, lines []*line) error {
	first, second := lines[:len(lines)/2], lines[len(lines)/2:]
	if err := k.sendPart(ctx, first); err != nil {
		failAll(second, err)
		return err
	}
	return k.sendPart(ctx, second)
}

// newLines ends the lines of invalid operations at once.
func newLines(ops []Op) []*line {
	lines := make([]*line, len(ops))
	for i, op := range ops {
		lines[i] = &line{key: op.key, isWrite: op.isWrite()}
		if err := op.checkAsLine(); err != nil {
			lines[i].fail(err)
		} else {
			lines[i].text = op.appendLine(nil)
		}
	}
	return lines
}

func requireDifferentKeys(ops []Op) error {
	seen := map[string]bool{}
	for _, op := range ops {
		if seen[op.key] {
			return fmt.Errorf("kvorum: the batch has the key %q twice", op.key)
		}
		seen[op.key] = true
	}
	return nil
}

func failAll(lines []*line, err error) {
	for _, l := range lines {
		l.fail(err)
	}
}

func resultsOf(lines []*line) []Result {
	results := make([]Result, len(lines))
	for i, l := range lines {
		results[i] = l.result
	}
	return results
}

func worstError(results []Result) (first error) {
	for _, result := range results {
		if errors.Is(result.Err, ErrOutcomeUnknown) {
			return result.Err
		}
		if !errors.Is(result.Err, ErrNotFound) {
			first = cmp.Or(first, result.Err)
		}
	}
	return first
}
