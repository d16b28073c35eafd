package kvorum

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// The limits of the nodes.
const (
	maxKeyBytes   = 1024
	maxValueBytes = 1 << 20
	minTTL        = time.Second
	maxTTL        = 3650 * 24 * time.Hour
)

var methods = map[string]string{
	"get": http.MethodGet, "head": http.MethodHead, "put": http.MethodPut,
	"delete": http.MethodDelete, "touch": http.MethodPatch, "add": http.MethodPatch,
}

// asRequest returns the request that has only this operation. Its body is the operation's value.
func (op Op) asRequest(keyspace string) (request, error) {
	r := request{method: methods[op.kind], path: "/kv/" + keyspace, body: op.value, isWrite: op.isWrite()}
	if survivesProxies(op.key) {
		r.path += "/" + op.key
	} else {
		r.query = append(r.query, "key64="+base64URL.EncodeToString([]byte(op.key)))
	}
	err := r.addOptions(op.options)
	return r, err
}

func (r *request) addOptions(options []Option) error {
	for _, option := range options {
		switch {
		case option.value == "" || !isPrintableASCII(option.value):
			return errors.New("kvorum: an option is empty, or not printable ASCII")
		case option.header == "":
			r.query = append(r.query, option.parameter+"="+option.value)
		case r.isWrite && option.isIfChanged():
			return errors.New("kvorum: a write takes no IfChanged")
		case r.method != http.MethodPost && !r.isWrite && (option == IfAbsent() || option.header == idempotencyHeader):
			return errors.New("kvorum: a get takes neither IfAbsent nor IdempotencyKey")
		default:
			r.header = append(slices.Clip(r.header), headerField{option.header, option.value})
			r.isIdempotent = r.isIdempotent || option.header == idempotencyHeader
		}
	}
	return nil
}

// Proxies merge slashes, resolve dots, and decode twice.
func survivesProxies(key string) bool {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~:"
	for segment := range strings.SplitSeq(key, "/") {
		if segment == "" || segment[0] == '.' || strings.TrimLeft(segment, plain) != "" {
			return false
		}
	}
	return true
}

// ttlMillisMember is the only member whose value is a number in JSON. It may be below a second.
const ttlMillisMember = "ttlMs"

// lineOptions has the members that options may add to each kind of line.
var lineOptions = map[string][]string{
	"put":    {"ifMatch", "ifNoneMatch", "ifDeadline", "ttl", ttlMillisMember},
	"delete": {"ifMatch", "ifNoneMatch"},
	"touch":  {"ifMatch", "ifNoneMatch", "ttl"},
	"add":    {"ifMatch", "ifNoneMatch", "ttl", "ttlIfNone", "by", "min", "max"},
	"check":  {"ifMatch", "ifNoneMatch", "ifDeadline"},
}

// checkAsLine finds the faults for which a node would reject the operation's whole batch.
func (op Op) checkAsLine() error {
	invalid := func(status int, problemType, detail string) error {
		return &Error{Status: status, Type: problemType, Detail: detail, Key: op.key}
	}
	switch {
	case op.key == "":
		return invalid(http.StatusBadRequest, "bad-key", "the key is empty")
	case len(op.key) > maxKeyBytes:
		return invalid(http.StatusRequestURITooLong, "key-too-long", "the key has more than 1024 bytes")
	case len(op.value) > maxValueBytes:
		return invalid(http.StatusRequestEntityTooLarge, "body-too-large", "the value has more than 1 MiB")
	}
	for _, option := range op.options {
		if !slices.Contains(lineOptions[op.kind], option.member) {
			return invalid(http.StatusBadRequest, "bad-body", fmt.Sprintf("%s in a batch takes no option %q", op.kind, option.name()))
		}
	}
	if fault := op.faultOfOptions(); fault != "" {
		return invalid(http.StatusBadRequest, "bad-body", fault)
	}
	return nil
}

// faultOfOptions describes a value that is out of range, or two options that contradict each other.
func (op Op) faultOfOptions() string {
	if op.keepsTTL() && op.kind != "put" {
		return "only a put takes KeepTTL"
	}
	if op.member("ttl") != "" && op.member("ttlIfNone") != "" {
		return "TTLIfNone contradicts TTL"
	}
	if text := op.member("ttl") + op.member("ttlIfNone"); text != "" && text != "none" && !op.keepsTTL() {
		if ttl, err := time.ParseDuration(text); err != nil || ttl < minTTL || ttl > maxTTL {
			return "a TTL must be from a second to 3650 days, and not " + text
		}
	}
	if op.member("ifMatch") != "" && op.member("ifNoneMatch") != "" {
		return "IfAbsent contradicts IfMatch and IfExists"
	}
	if least, most := op.member("min"), op.member("max"); least != "" && most != "" {
		lowest, _ := strconv.ParseInt(least, 10, 64) // Min and Max have formatted both
		highest, _ := strconv.ParseInt(most, 10, 64)
		if lowest > highest {
			return "Min is above Max"
		}
	}
	return ""
}

func (op Op) keepsTTL() bool { return op.member("ttl") == KeepTTL().value }

// member returns the value that the options give a member of the line, or an empty text.
func (op Op) member(name string) string {
	for _, option := range slices.Backward(op.options) {
		if option.member == name {
			return option.value
		}
	}
	return ""
}

// appendLine appends the operation as a line of a batch. It must have passed checkAsLine.
func (op Op) appendLine(text []byte) []byte {
	text = append(append(append(text, `{"op":"`...), op.kind...), '"')
	text = appendMember(text, "key", []byte(op.key))
	if op.kind == "put" {
		text = appendMember(text, "value", op.value)
	}
	for i, option := range op.options {
		if option.member == ttlMillisMember {
			text = append(append(text, `,"`+ttlMillisMember+`":`...), option.value...)
		} else if !op.isOverridden(i) {
			text = appendMember(text, option.member, []byte(option.value))
		}
	}
	return append(text, "}\n"...)
}

// isOverridden reports whether a later option sets the same member as the option at this index.
func (op Op) isOverridden(index int) bool {
	return slices.ContainsFunc(op.options[index+1:], func(o Option) bool { return o.member == op.options[index].member })
}

// appendMember appends a comma and a member of a JSON object. Bytes that aren't UTF-8 go in base64, and
// so do control characters, which JSON would escape at six times their size.
func appendMember(text []byte, name string, value []byte) []byte {
	text = append(append(text, `,"`...), name...)
	if !utf8.Valid(value) || slices.ContainsFunc(value, func(b byte) bool { return b < ' ' }) {
		return append(base64URL.AppendEncode(append(text, `64":"`...), value), '"')
	}
	text = append(text, `":"`...)
	copied := 0
	for i, b := range value {
		if b == '"' || b == '\\' {
			text, copied = append(append(text, value[copied:i]...), '\\'), i
		}
	}
	return append(append(text, value[copied:]...), '"')
}
