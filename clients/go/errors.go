package kvorum

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// Test for these with [errors.Is].
var (
	// ErrOutcomeUnknown means that a write may have been applied, or may be later.
	ErrOutcomeUnknown = errors.New("kvorum: the outcome of the write is unknown")

	ErrNotFound        = errors.New("kvorum: there is no such key")
	ErrConditionFailed = errors.New("kvorum: the condition did not hold")
	ErrNotModified     = errors.New("kvorum: the key has not changed")
	ErrOutOfRange      = errors.New("kvorum: the sum is out of range")
	ErrHistoryGone     = errors.New("kvorum: the history no longer has the changes after the cursor")
	ErrLocked          = errors.New("kvorum: the lock is held")
	ErrLockLost        = errors.New("kvorum: the lock is lost")
	ErrClosed          = errors.New("kvorum: the client is closed")

	ErrSnapshotIncomplete = errors.New("kvorum: the snapshot is incomplete: its range is too large, or the timeout too short")
)

var errNoETag = errors.New("kvorum: the answer has no ETag: a proxy must keep that header")

var errorsByType = map[string]error{
	"key-not-found":       ErrNotFound,
	"precondition-failed": ErrConditionFailed,
	"not-modified":        ErrNotModified,
	"out-of-range":        ErrOutOfRange,
	"history-gone":        ErrHistoryGone,
}

// An OutcomeUnknownError is [ErrOutcomeUnknown] with its cause.
type OutcomeUnknownError struct{ Err error }

func (e *OutcomeUnknownError) Error() string { return fmt.Sprintf("%v: %v", ErrOutcomeUnknown, e.Err) }

func (e *OutcomeUnknownError) Unwrap() []error { return []error{ErrOutcomeUnknown, e.Err} }

// A stoppedError ends a call that would have made a further attempt.
type stoppedError struct {
	reason error
	last   *Error
}

func (e *stoppedError) Error() string { return fmt.Sprintf("%v: %v", e.reason, e.last) }

func (e *stoppedError) Unwrap() []error { return []error{e.reason, e.last} }

// An Error describes the last attempt of a call. Get it with [errors.As].
//
// If the client finds an operation of a batch invalid, it doesn't send the operation. The Error then has
// no Endpoint, and the Status and Type that a node would answer.
type Error struct {
	Endpoint string
	Status   int    // 0 without an answer
	Type     string // a node's type of problem, such as "quota-exceeded"; empty for a proxy's answer
	Detail   string
	Key      string // of the operation that has failed

	cause      error
	unsent     bool
	isTooLong  bool   // the answer has exceeded the request's maxAnswerBytes
	limit      string // that has refused a line of a batch
	retryAfter time.Duration
}

func (e *Error) Error() string {
	if e.cause != nil {
		return fmt.Sprintf("no answer from %s: %v", e.Endpoint, e.cause)
	}
	if e.Endpoint == "" {
		return fmt.Sprintf("kvorum: the operation for %.200q is invalid: %s", e.Key, e.Detail)
	}
	text := strings.TrimSpace(fmt.Sprintf("%s answered %d %s", e.Endpoint, e.Status, e.Type))
	if e.Key != "" {
		text += fmt.Sprintf(" for %q", e.Key)
	}
	return text + ": " + e.Detail
}

func (e *Error) Unwrap() error {
	if e.cause != nil {
		return e.cause
	}
	return errorsByType[e.Type]
}

// forKey returns a copy that names the key.
func (e *Error) forKey(key string) *Error {
	named := *e
	named.Key = key
	return &named
}

// isResult reports whether a node has carried out the request.
func (e *Error) isResult() bool {
	switch e.Type {
	case "key-not-found", "precondition-failed", "not-a-number", "out-of-range":
		return true
	}
	return false
}

func (e *Error) mayHaveApplied() bool {
	switch {
	case e.Status == 0:
		return !e.unsent
	case e.Type == "": // a proxy may have rewritten a success, or lost its node
		return e.Status < 300 || e.Status >= 500
	}
	return e.Type == "superseded" || e.isTransient() && e.Status != 429 && e.Status != 503
}

func (e *Error) isTransient() bool {
	if e.Status == 501 || e.Status == 507 {
		return e.Type == ""
	}
	return e.Status == 0 || e.Status == 429 || e.Status >= 500
}

func (e *Error) mayBeDueToWriter() bool {
	switch e.Type {
	case "needs-raft", "bad-parameter", "idempotency-table-full":
		return true
	}
	return false
}

// mayBeDueToOneLine is for the rejection of a whole batch.
func (e *Error) mayBeDueToOneLine() bool {
	return e.Type == "bad-body" || e.Status == 413 || e.Status == 414
}

// isTimeout reports whether a node may have given up because the request's timeout was over.
func (e *Error) isTimeout() bool {
	switch e.Type {
	case "outcome-unknown", "no-leader", "no-quorum", "in-transaction":
		return true
	}
	return e.limit == "batch-time"
}

// isOutage reports whether the node may be dead, frozen or cut off, and is not just loaded.
func (e *Error) isOutage() bool {
	switch e.Type {
	case "busy", "in-transaction", "idempotency-table-full":
		return false
	}
	return e.isTransient() && e.Status != 429
}

func unknownIf(inDoubt bool, err error) error {
	if inDoubt {
		return &OutcomeUnknownError{err}
	}
	return err
}

// lastAttempt returns nil for an error that no attempt has caused.
func lastAttempt(err error) *Error {
	var failure *Error
	errors.As(err, &failure)
	return failure
}
