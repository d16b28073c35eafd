package kvorum

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// An Op is an operation in [Keyspace.Batch] or [Keyspace.Atomic].
type Op struct {
	kind, key string
	value     []byte
	options   []Option
}

// OpGet is [Keyspace.Get] in a batch.
func OpGet(key string) Op { return Op{kind: "get", key: key} }

// OpPut is [Keyspace.Put] in a batch.
func OpPut(key string, value []byte, options ...Option) Op { return Op{"put", key, value, options} }

// OpDelete is [Keyspace.Delete] in a batch.
func OpDelete(key string, options ...Option) Op { return Op{"delete", key, nil, options} }

// OpTouch is [Keyspace.Touch] in a batch.
func OpTouch(key string, ttl time.Duration, options ...Option) Op {
	return Op{"touch", key, nil, append([]Option{TTL(ttl)}, options...)}
}

// OpAdd is [Keyspace.Add] in a batch. The value of its result is the sum.
func OpAdd(key string, amount int64, options ...Option) Op {
	by := Option{parameter: "add", member: "by", value: strconv.FormatInt(amount, 10)}
	return Op{"add", key, nil, append([]Option{by}, options...)}
}

// OpCheck makes an atomic batch fail unless the condition holds.
func OpCheck(key string, condition Option) Op { return Op{"check", key, nil, []Option{condition}} }

func (op Op) isWrite() bool { return op.kind != "get" && op.kind != "check" }

var methods = map[string]string{
	"get": http.MethodGet, "put": http.MethodPut, "delete": http.MethodDelete, "touch": http.MethodPatch, "add": http.MethodPatch,
}

// addTo makes the call a request for the operation's key.
func (op Op) addTo(c *call, keyspace string) error {
	c.method, c.body, c.isWrite = methods[op.kind], op.value, op.isWrite()
	if survivesProxies(op.key) {
		c.path = "/kv/" + keyspace + "/" + op.key
	} else {
		c.path, c.query = "/kv/"+keyspace, "key64="+base64URL.EncodeToString([]byte(op.key))+"&"
	}
	for _, option := range op.options {
		switch {
		case option.value == "" || strings.ContainsFunc(option.value, func(r rune) bool { return r < ' ' || r > '~' }):
			return errors.New("kvorum: an option is empty, or not printable ASCII")
		case option.header == "":
			c.query += option.parameter + "=" + option.value + "&"
		case !c.isWrite:
			return fmt.Errorf("kvorum: a get takes no %s", option.header)
		default:
			c.header += option.header + ": " + option.value + "\r\n"
			c.isIdempotent = c.isIdempotent || option.header == idempotencyHeader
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

func (op Op) line() ([]byte, error) {
	members := map[string]string{"op": op.kind}
	setBytes(members, "key", op.key)
	if op.kind == "put" {
		setBytes(members, "value", string(op.value))
	}
	for _, option := range op.options {
		if option.member == "" {
			return nil, fmt.Errorf("kvorum: an operation in a batch takes no %s", option.parameter+option.header)
		}
		members[option.member] = option.value
	}
	line, err := json.Marshal(members)
	return append(line, '\n'), err
}

// What JSON would escape at six times its size goes in base64.
func setBytes(members map[string]string, name, text string) {
	if utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r == '<' || r == '>' || r == '&' }) {
		members[name] = text
	} else {
		members[name+"64"] = base64URL.EncodeToString([]byte(text))
	}
}
