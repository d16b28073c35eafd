package kvorum

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
)

const (
	maxBatchLines = 256 // for one number of a writer
	maxBatchBytes = 1 << 20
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
	results, lines, err := newLines(ops)
	if err != nil || len(ops) == 0 {
		return nil, err
	}
	c := k.batchCall(lines)
	if c.isWrite && slices.ContainsFunc(ops, func(op Op) bool { return op.kind == "get" }) {
		// A repeat would return the values of that later time.
		return nil, errors.New("kvorum: an atomic batch takes gets or writes, not both: use Transact")
	}
	var aborted error
	c.query = "atomic=true&"
	c.read = func(a *answer) *Error {
		rows, failure := a.rows(len(lines) + 1)
		if failure != nil {
			return failure
		}
		for i, line := range lines {
			if f := line.read(a, rows[i]); f != nil && f.Type != "not-done" && f.Type != "key-not-found" {
				aborted = cmp.Or[error](aborted, f)
			}
		}
		if aborted == nil && a.StatusCode != http.StatusOK {
			return a.foreign()
		}
		return nil
	}
	if err := k.run(ctx, c); err != nil || aborted != nil {
		return nil, cmp.Or(err, aborted)
	}
	return results, nil
}

// Batch sends any number of operations on different keys in few requests, of which each has the
// client's timeout. Each operation succeeds or fails by itself, so there is always a result for each.
// The error is the first of these that is [ErrOutcomeUnknown], or else the first but [ErrNotFound].
func (k *Keyspace) Batch(ctx context.Context, ops ...Op) ([]Result, error) {
	results, lines, err := newLines(ops)
	err = cmp.Or(err, requireDifferentKeys(ops))
	for len(lines) > 0 && err == nil {
		count := 0
		for size := 0; count < min(len(lines), maxBatchLines) && size < maxBatchBytes; count++ {
			size += len(lines[count].text)
		}
		err, lines = k.sendLines(ctx, lines[:count]), lines[count:]
	}
	for _, unsent := range lines {
		unsent.result.Err = err
	}
	var first error
	for _, result := range results {
		if errors.Is(result.Err, ErrOutcomeUnknown) {
			return results, result.Err
		}
		if !errors.Is(result.Err, ErrNotFound) {
			first = cmp.Or(first, result.Err)
		}
	}
	return results, first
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

// sendLines repeats the lines that are still open, and returns why it has given up.
func (k *Keyspace) sendLines(ctx context.Context, open []line) error {
	c := k.batchCall(open)
	c.read = func(a *answer) *Error {
		rows, worst := a.rows(len(open) + 1)
		if worst != nil {
			return worst
		}
		var again []line
		for i, line := range open {
			switch failure := line.read(a, rows[i]); {
			case failure == nil || failure.isResult():
			case failure.isTransient():
				again = append(again, line)
				if worst == nil || failure.mayHaveApplied() {
					worst = failure
				}
			default:
				line.result.Err = unknownIf(line.isWrite() && (c.inDoubt || failure.mayHaveApplied()), failure)
			}
		}
		open, c.body = again, k.batchCall(again).body
		return worst
	}
	err := k.send(ctx, c)
	for _, line := range open {
		line.result.Err = unknownIf(line.isWrite() && c.inDoubt, err)
	}
	return err
}

func (k *Keyspace) batchCall(lines []line) *call {
	c := &call{method: http.MethodPost, path: "/kv/" + k.name, header: "Content-Type: application/x-ndjson\r\n"}
	for _, line := range lines {
		c.body, c.isWrite = append(c.body, line.text...), c.isWrite || line.isWrite()
	}
	return c
}

type line struct {
	Op
	text   []byte
	result *Result
}

func newLines(ops []Op) (results []Result, lines []line, err error) {
	results = make([]Result, len(ops))
	for i, op := range ops {
		text, invalid := op.line()
		results[i].Key, lines, err = op.key, append(lines, line{op, text, &results[i]}), cmp.Or(err, invalid)
	}
	return results, lines, err
}

// read stores the line's result, and returns its failure.
func (l line) read(a *answer, r row) *Error {
	r.Key = l.key
	*l.result = Result{Entry: r.entry()}
	if r.Status/100 == 2 {
		return nil
	}
	failure := a.failure(r.Status, r.Type, r.Detail)
	failure.Key, l.result.Err = l.key, failure
	return failure
}
