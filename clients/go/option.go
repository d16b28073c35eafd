package kvorum

import (
	"net/url"
	"strconv"
	"time"
)

// An Option qualifies an operation. One that doesn't fit the operation makes it fail.
type Option struct {
	// Its names in a request for one key, and in a line of a batch.
	parameter, header, member string
	value                     string
	wait                      time.Duration
}

// name is for messages.
func (o Option) name() string { return o.parameter + o.header }

// IfMatch makes a write or a get fail with [ErrConditionFailed] unless the key has this version.
func IfMatch(etag ETag) Option {
	return Option{header: "If-Match", member: "ifMatch", value: `"` + strconv.FormatUint(uint64(etag), 10) + `"`}
}

// IfExists makes a write fail with [ErrConditionFailed] unless the key exists.
func IfExists() Option { return Option{header: "If-Match", member: "ifMatch", value: "*"} }

// IfAbsent makes a write fail with [ErrConditionFailed] if the key exists.
func IfAbsent() Option { return Option{header: "If-None-Match", member: "ifNoneMatch", value: "*"} }

// IfChanged makes a get fail with [ErrNotModified] while the key has this version.
func IfChanged(etag ETag) Option { return Option{header: "If-None-Match", value: IfMatch(etag).value} }

func (o Option) isIfChanged() bool { return o.header == "If-None-Match" && o.member == "" }

// Wait lets a get wait until its key exists, or with [IfChanged] until the key changes. It lets a put with
// [IfAbsent] wait in line until the key is free. When the time is over, or shortly before the deadline of
// the context, the call fails as it would without this option. A put with an [IdempotencyKey] gets only one
// request, which waits for 50 seconds at most.
func Wait(limit time.Duration) Option { return Option{parameter: "wait", wait: limit} }

func (o Option) isWait() bool { return o.parameter == "wait" }

// NoTTL as a TTL keeps a key for ever, also in a keyspace with a default TTL.
const NoTTL time.Duration = 1<<63 - 1

// TTL lets a key expire, after a second at least. An add applies it only to a key that it creates.
func TTL(ttl time.Duration) Option {
	if ttl == NoTTL {
		return parameter("ttl", "none")
	}
	return parameter("ttl", millis(ttl))
}

// TTLIfNone is for an add, in place of [TTL]. It also applies to an existing key that has no TTL, and outside
// an atomic batch even if the sum is out of range. So the window of a rate limit always ends.
func TTLIfNone(ttl time.Duration) Option {
	return Option{parameter: "ttl-if-none", member: "ttlIfNone", value: millis(ttl)}
}

// KeepTTL makes a put keep the expiry of an existing key, or leave it permanent. A key that the put
// creates gets the default TTL of its keyspace. Clusters below feature level 8 refuse the put.
func KeepTTL() Option { return parameter("ttl", "keep") }

// Min makes an add fail with [ErrOutOfRange] if the sum is lower.
func Min(sum int64) Option { return parameter("min", strconv.FormatInt(sum, 10)) }

// Max makes an add fail with [ErrOutOfRange] if the sum is higher.
func Max(sum int64) Option { return parameter("max", strconv.FormatInt(sum, 10)) }

// Stale lets any replica answer a get. The value may be old, but needs no leader.
func Stale() Option { return Option{parameter: "consistency", value: "stale"} }

// MaxStaleness limits the age of the value that a get with [Stale] returns, to an hour at most.
func MaxStaleness(age time.Duration) Option {
	return Option{parameter: "max-staleness", value: millis(age)}
}

// Lease makes a get faster. It is still linearizable while the nodes' clocks run at about the same speed.
func Lease() Option { return Option{parameter: "consistency", value: "lease"} }

// Replicas says how many replicas of a leaderless keyspace take part in a call.
type Replicas string

// A quorum is the default.
const (
	One    Replicas = "one"
	Quorum Replicas = "quorum"
)

// R says how many replicas must answer a get in a leaderless keyspace.
func R(replicas Replicas) Option {
	return Option{parameter: "r", value: url.QueryEscape(string(replicas))}
}

// W says how many replicas must have a write on disk in a leaderless keyspace.
func W(replicas Replicas) Option {
	return Option{parameter: "w", value: url.QueryEscape(string(replicas))}
}

// IdempotencyKey lets you repeat a write on one key, or [Keyspace.AtomicWith], after [ErrOutcomeUnknown],
// for nine minutes. It has 1 to 64 printable ASCII characters.
func IdempotencyKey(key string) Option { return Option{header: idempotencyHeader, value: key} }

// The name is in lower case on purpose. An http.Transport repeats a request that has the key
// "Idempotency-Key" in its header map when a connection breaks. If a node refused that repeat, the client
// would report "not done" for a write that the first request may have applied.
const idempotencyHeader = "idempotency-key"

func parameter(name, value string) Option { return Option{parameter: name, member: name, value: value} }

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) + "ms" }
