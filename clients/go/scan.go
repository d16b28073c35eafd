package kvorum

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"net/http"
	"net/url"
	"slices"
)

const (
	pageRows     = 1000
	snapshotRows = 10_000
)

// A Range selects keys. Its zero value has all.
type Range struct {
	Prefix     string
	Start, End string // Start <= key < End; an empty one is open
	Reverse    bool
	KeysOnly   bool
	Limit      int // 0 for all
	// Snapshot shows the range at one moment. The call fails with [ErrSnapshotIncomplete] unless the
	// range fits into one answer.
	Snapshot bool
}

// A Count is the number of keys in a range or a folder, and the size of their values.
type Count struct {
	Folder           string // empty for a whole range
	Keys, ValueBytes int64
}

// Scan yields the entries of a range in the order of their keys, and fetches pages as it needs them.
// An error ends it. It waits for a rate limit for as long as the context allows.
func (k *Keyspace) Scan(ctx context.Context, r Range) iter.Seq2[Entry, error] {
	return k.ScanWith(ctx, r)
}

// ScanWith is [Keyspace.Scan] with the options [Lease], [Stale], [MaxStaleness] and [R].
func (k *Keyspace) ScanWith(ctx context.Context, r Range, options ...Option) iter.Seq2[Entry, error] {
	return rowsOf(ctx, k, rangeRead{r, []string{fmt.Sprint("values=", !r.KeysOnly)}, options}, (*row).entry)
}

// List is [Keyspace.ScanWith] with the sizes of the values in place of the values. All keys that have the
// delimiter after the prefix become one folder, as in a directory. An empty delimiter makes no folders.
func (k *Keyspace) List(ctx context.Context, r Range, delimiter string, options ...Option) iter.Seq2[KeyInfo, error] {
	return rowsOf(ctx, k, rangeRead{r, appendEncoded([]string{"values=false"}, "delimiter", delimiter), options}, (*row).keyInfo)
}

// Count counts a range without a limit. Nodes read each key for that. It takes the options of [Keyspace.ScanWith].
func (k *Keyspace) Count(ctx context.Context, r Range, options ...Option) (total Count, _ error) {
	for part, err := range rowsOf(ctx, k, rangeRead{r, []string{countParameter}, options}, (*row).count) {
		if err != nil {
			return Count{}, err
		}
		total = part.plus(total)
	}
	return total, nil
}

// CountFolders does a [Keyspace.Count] of each folder that [Keyspace.List] yields. It leaves out the keys
// that are in no folder.
func (k *Keyspace) CountFolders(ctx context.Context, r Range, delimiter string, options ...Option) iter.Seq2[Count, error] {
	read := rangeRead{r, appendEncoded([]string{countParameter}, "delimiter", delimiter), options}
	return func(yield func(Count, error) bool) {
		var last Count // the last folder of a page may go on in the next one
		for part, err := range rowsOf(ctx, k, read, (*row).count) {
			switch {
			case err != nil:
				yield(Count{}, err)
				return
			case part.Folder == "": // the sum of a page
			case part.Folder == last.Folder:
				last = last.plus(part)
			case last.Folder != "" && !yield(last, nil):
				return
			default:
				last = part
			}
		}
		if last.Folder != "" {
			yield(last, nil)
		}
	}
}

func (c Count) plus(other Count) Count {
	return Count{c.Folder, c.Keys + other.Keys, c.ValueBytes + other.ValueBytes}
}

const countParameter = "count=true"

// A rangeRead is a scan, a listing or a count.
type rangeRead struct {
	Range
	parameters []string
	options    []Option
}

func rowsOf[T any](ctx context.Context, k *Keyspace, read rangeRead, convert func(*row) T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		query, err := read.query()
		for left, cursor := cmp.Or(read.Limit, math.MaxInt), ""; err == nil; {
			var rows []row
			if rows, cursor, err = k.page(ctx, read, withCursor(query, cursor), left); err != nil {
				break
			}
			for i := range rows {
				if !yield(convert(&rows[i]), nil) {
					return
				}
			}
			if left -= len(rows); left == 0 || cursor == "" {
				return
			}
		}
		yield(*new(T), err)
	}
}

func (r rangeRead) isCount() bool { return slices.Contains(r.parameters, countParameter) }

// query returns the parameters that all pages have.
func (r rangeRead) query() ([]string, error) {
	query := append(r.bounds(), r.parameters...)
	if r.isCount() && r.Limit != 0 {
		return nil, errors.New("kvorum: a count takes no limit")
	}
	if r.Reverse {
		query = append(query, "reverse=true")
	}
	if r.Snapshot {
		query = append(query, "snapshot=true")
	}
	for _, option := range r.options {
		if !slices.Contains([]string{"consistency", "max-staleness", "r"}, option.parameter) {
			return nil, fmt.Errorf("kvorum: a range takes no option %q", option.name())
		}
		query = append(query, option.parameter+"="+option.value)
	}
	return query, nil
}

// page returns the cursor of the next page too, if there is one.
func (k *Keyspace) page(ctx context.Context, r rangeRead, query []string, left int) (rows []row, cursor string, err error) {
	minRows := 0
	switch {
	case r.isCount():
		minRows = 1
	case r.Snapshot:
		query = append(query, fmt.Sprint("limit=", min(left, snapshotRows)))
	default:
		query = append(query, fmt.Sprint("limit=", min(left, pageRows)))
	}
	c := k.newCall(ctx, request{method: http.MethodGet, path: "/kv/" + k.name, query: query})
	c.read = func(a *answer) (failure *Error) {
		rows, failure = a.rows(minRows)
		return failure
	}
	c.onRateLimit = waitBeyondTimeout
	err = c.run(ctx)
	last := len(rows) - 1
	if err != nil || last < 0 || rows[last].Cursor == "" {
		return rows, "", err
	}
	if r.Snapshot && last < left {
		return nil, "", ErrSnapshotIncomplete
	}
	return rows[:last], rows[last].Cursor, nil
}

func (r Range) bounds() []string {
	return appendEncoded(appendEncoded(appendEncoded(nil, "prefix", r.Prefix), "start", r.Start), "end", r.End)
}

// appendEncoded appends a parameter in base64, unless its value is empty.
func appendEncoded(query []string, name, value string) []string {
	if value == "" {
		return query
	}
	return append(query, name+"64="+base64URL.EncodeToString([]byte(value)))
}

// withCursor returns a query that shares no spare room with the given one.
func withCursor(query []string, cursor string) []string {
	if cursor == "" {
		return slices.Clip(query)
	}
	return append(slices.Clip(query), "cursor="+url.QueryEscape(cursor))
}
