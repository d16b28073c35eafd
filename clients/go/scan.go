package kvorum

import (
	"context"
	"fmt"
	"iter"
	"math"
	"net/http"
	"net/url"
)

const pageRows = 1000

// A Range selects keys. Its zero value has all.
type Range struct {
	Prefix     string
	Start, End string // Start <= key < End; an empty one is open
	Reverse    bool
	KeysOnly   bool
	Limit      int // 0 for all
}

// Scan yields the entries of a range in the order of their keys, and fetches pages as it needs them.
// An error ends it. It waits for a rate limit for as long as the context allows.
func (k *Keyspace) Scan(ctx context.Context, r Range) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		left := math.MaxInt
		if r.Limit != 0 {
			left = r.Limit
		}
		for position := r.bounds(); position != nil && left != 0; {
			rows, next, err := k.page(ctx, r, position, left)
			if err != nil {
				yield(Entry{}, err)
				return
			}
			for _, row := range rows {
				if !yield(row.entry(), nil) {
					return
				}
			}
			position, left = next, left-len(rows)
		}
	}
}

func (r Range) bounds() []string {
	encode := func(key string) string { return base64URL.EncodeToString([]byte(key)) }
	return []string{"prefix64=" + encode(r.Prefix), "start64=" + encode(r.Start), "end64=" + encode(r.End), fmt.Sprint("reverse=", r.Reverse)}
}

// page takes the parameters that say where the page begins, and returns those of the next page, or nil.
func (k *Keyspace) page(ctx context.Context, r Range, position []string, left int) (rows []row, next []string, err error) {
	c := k.newCall(ctx, request{
		method: http.MethodGet,
		path:   "/kv/" + k.name,
		query:  append(position, fmt.Sprint("values=", !r.KeysOnly), fmt.Sprint("limit=", min(left, pageRows))),
		read: func(a *answer) (failure *Error) {
			rows, failure = a.rows(0)
			return failure
		},
	})
	c.onRateLimit = waitBeyondTimeout
	err = c.run(ctx)
	last := len(rows) - 1
	if err != nil || last < 0 || rows[last].Cursor == "" {
		return rows, nil, err
	}
	return rows[:last], []string{"cursor=" + url.QueryEscape(rows[last].Cursor)}, nil
}
