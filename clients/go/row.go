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
	Folder               string
	Folder64             encodedBytes
	Count, Bytes         int64
}

func (r *row) entry() Entry {
	return Entry{
		Key:   r.Key + string(r.Key64),
		Value: append([]byte(r.Value), r.Value64...),
		ETag:  parseETag(r.ETag),
		TTL:   time.Duration(r.TTLMs) * time.Millisecond,
	}
}

func (r *row) folder() string { return r.Folder + string(r.Folder64) }

func (r *row) keyInfo() KeyInfo {
	entry := r.entry()
	return KeyInfo{Key: entry.Key + r.folder(), ValueBytes: r.Bytes, ETag: entry.ETag, TTL: entry.TTL, IsFolder: r.folder() != ""}
}

func (r *row) count() Count { return Count{r.folder(), r.Count, r.Bytes} }

type encodedBytes []byte

func (b *encodedBytes) UnmarshalText(text []byte) (err error) {
	*b, err = base64URL.AppendDecode(nil, text)
	return err
}

// parse reads a line of JSON. The row may refer to the line's bytes.
func (r *row) parse(line []byte) error {
	if r.parsePlain(line) {
		return nil
	}
	*r = row{}
	return json.Unmarshal(line, r)
}

// parsePlain reads the usual lines of batches, scans and watches, for which encoding/json would take most
// of a busy client's time. It returns false unless the members come in one of these orders, and have no escapes:
//
//	{"status":200,"etag":"\"8\"","value":"text"}
//	{"type":"put","key":"text","value64":"AP8","etag":"\"8\""}
func (r *row) parsePlain(line []byte) bool {
	rest, isObject := bytes.CutPrefix(line, []byte("{"))
	members := plainMembers(rest)
	switch {
	case members.skip(`"status":200,`):
		r.Status = 200
	case members.skip(`"status":201,`):
		r.Status = 201
	}
	r.Type = string(members.next(`"type":"`, `"`))
	r.Key = string(members.next(`"key":"`, `"`))
	etag := members.next(`"etag":"\"`, `\""`)
	if encoded := members.next(`"value64":"`, `"`); encoded == nil {
		r.Value64 = members.next(`"value":"`, `"`)
	} else if r.Value64.UnmarshalText(encoded) != nil {
		return false
	}
	if etag == nil {
		etag = members.next(`"etag":"\"`, `\""`)
	}
	r.ETag = `"` + string(etag) + `"`
	return isObject && etag != nil && (string(members) == "}\n" || string(members) == "}")
}

// plainMembers is the rest of a JSON object, from the start of a member or from the closing brace.
type plainMembers []byte

func (m *plainMembers) skip(text string) (found bool) {
	*m, found = bytes.CutPrefix(*m, []byte(text))
	return found
}

// next takes the next member if it is plain text between begin and end, and returns that text. Otherwise it returns nil.
func (m *plainMembers) next(begin, end string) []byte {
	rest := *m
	if !rest.skip(begin) {
		return nil
	}
	text, rest, _ := bytes.Cut(rest, []byte(end))
	if !utf8.Valid(text) || slices.ContainsFunc(text, func(b byte) bool { return b < ' ' || b == '\\' || b == '"' }) {
		return nil
	}
	switch {
	case bytes.HasPrefix(rest, []byte(`,"`)):
		*m = rest[1:]
	case bytes.HasPrefix(rest, []byte("}")):
		*m = rest
	default:
		return nil
	}
	return text
}
