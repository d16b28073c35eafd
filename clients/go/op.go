package kvorum

import (
	"strconv"
	"time"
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

func (op Op) isWrite() bool { return op.kind != "get" && op.kind != "head" && op.kind != "check" }
