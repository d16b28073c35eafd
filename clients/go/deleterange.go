package kvorum

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
)

// DeleteRange deletes a range, which must have a prefix, or both a start and an end. That is not atomic,
// and a key that is written meanwhile may stay.
//
// It returns the number of keys that it is known to have deleted, also beside an error. After
// [ErrOutcomeUnknown] some keys may be gone: call it again for the rest.
func (k *Keyspace) DeleteRange(ctx context.Context, r Range) (int64, error) {
	if r.Prefix == "" && (r.Start == "" || r.End == "") {
		return 0, errors.New("kvorum: a deletion needs a prefix, or both a start and an end")
	}
	if r.Limit != 0 || r.Snapshot {
		return 0, errors.New("kvorum: a deletion takes no limit and no snapshot")
	}
	return k.deleteRange(ctx, r.bounds())
}

// DeleteAllKeys is [Keyspace.DeleteRange] for the whole keyspace.
func (k *Keyspace) DeleteAllKeys(ctx context.Context) (int64, error) {
	return k.deleteRange(ctx, []string{"all=true"})
}

// deleteRange doesn't repeat a lost request, because the repeat would delete keys that were written meanwhile.
func (k *Keyspace) deleteRange(ctx context.Context, query []string) (deleted int64, _ error) {
	for cursor := ""; ; {
		var part struct {
			Deleted *int64
			Cursor  string
		}
		c := k.newCall(ctx, request{
			method: http.MethodDelete, path: "/kv/" + k.name, query: withCursor(query, cursor), isWrite: true, takesNoWriter: true,
		})
		c.read = func(a *answer) *Error {
			if a.StatusCode != http.StatusOK || json.Unmarshal(a.body, &part) != nil || part.Deleted == nil {
				return a.foreign()
			}
			return nil
		}
		c.onRateLimit = waitBeyondTimeout
		if err := c.run(ctx); err != nil {
			// Any other error would promise that nothing was changed.
			return deleted, unknownIf(deleted > 0 && !errors.Is(err, ErrOutcomeUnknown), err)
		}
		if deleted, cursor = deleted+*part.Deleted, part.Cursor; cursor == "" {
			return deleted, nil
		}
	}
}
