package kvorum

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"
	"unicode/utf8"
)

// A row is a line of a scan or of routes, the result of a line of a batch, or the data of an event.
type row struct {
	Status               int
	Type, Detail, Reason string
	Limit                string
	Key, Value           string
	Key64, Value64       encodedBytes // already decoded
	ETag, Cursor         string
	TTLMs                int64
	Node, Leader         string
	HashFrom, HashTo     int64
}

func (r *row) entry() Entry {
	return Entry{
		Key:   r.Key + string(r.Key64),
		Value: append([]byte(r.Value), r.Value64...),
		ETag:  parseETag(r.ETag),
		TTL:   time.Duration(r.TTLMs) * time.Millisecond,
	}
}

type encodedBytes []byte

func (b *encodedBytes) UnmarshalText(text []byte) (err error) {
	*b, err = base64URL.AppendDecode(nil, text)
	return err
}

// parse reads a line of JSON. The row may refer to the line's bytes.
func (r *row) parse(line []byte) error {
	if r.parsePlainResult(line) {
		return nil
	}
	*r = row{}
	return json.Unmarshal(line, r)
}

// parsePlainResult reads the usual result of a line of a batch, for which encoding/json would take a fifth
// of a busy client's time. It returns false for any other form than this one, whose value is optional:
//
//	{"status":200,"etag":"\"8\"","value":"text without escapes"}
func (r *row) parsePlainResult(line []byte) bool {
	rest, ok := bytes.CutPrefix(line, []byte(`{"status":20`))
	if !ok || len(rest) == 0 || !isDigit(rest[0]) {
		return false
	}
	r.Status = 200 + int(rest[0]-'0')
	if rest, ok = bytes.CutPrefix(rest[1:], []byte(`,"etag":"\"`)); !ok {
		return false
	}
	etag, rest, ok := bytes.Cut(rest, []byte(`\""`))
	if !ok || slices.ContainsFunc(etag, func(b byte) bool { return !isDigit(b) }) {
		return false
	}
	r.ETag = string(etag)
	if quoted, hasValue := bytes.CutPrefix(rest, []byte(`,"value":"`)); hasValue {
		r.Value64, rest, _ = bytes.Cut(quoted, []byte(`"`))
		if !utf8.Valid(r.Value64) || slices.ContainsFunc(r.Value64, func(b byte) bool { return b < ' ' || b == '\\' }) {
			return false
		}
	}
	return string(rest) == "}\n"
}

func isDigit(b byte) bool { return '0' <= b && b <= '9' }
