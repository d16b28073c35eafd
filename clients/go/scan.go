package kvorum

import (
	"context"
	"fmt"
	"iter"
	"math"
	"net/http"
	"net/url"
)

// A Range selects keys. Its zero value has all.
type Range struct {
	Prefix     string
	Start, End string // Start <= key < End; an empty one is open
	Reverse    bool
	KeysOnly   bool
	Limit      int // 0 for all
}

// Scan yields the entries of a range in the order of their keys, and fetches pages as it needs them.
// An error ends it.
func (k *Keyspace) Scan(ctx context.Context, r Range) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		left := math.MaxInt
		if r.Limit != 0 {
			left = r.Limit
		}
		for position := r.bounds(); position != "" && left != 0; {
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

func (r Range) bounds() string {
	encode := func(key string) string { return base64URL.EncodeToString([]byte(key)) }
	return fmt.Sprintf("prefix64=%s&start64=%s&end64=%s&reverse=%t&", encode(r.Prefix), encode(r.Start), encode(r.End), r.Reverse)
}

func (k *Keyspace) page(ctx context.Context, r Range, position string, left int) (rows []row, next string, err error) {
	err = k.run(ctx, &call{
		method: http.MethodGet,
		path:   "/kv/" + k.name,
		query:  fmt.Sprintf("%svalues=%t&limit=%d&", position, !r.KeysOnly, min(left, 1000)),
		read: func(a *answer) (failure *Error) {
			rows, failure = a.rows(0)
			return failure
		},
	})
	last := len(rows) - 1
	if err != nil || last < 0 || rows[last].Cursor == "" {
		return rows, "", err
	}
	return rows[:last], "cursor=" + url.QueryEscape(rows[last].Cursor) + "&", nil
}
