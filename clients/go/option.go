package kvorum

import (
	"strconv"
	"time"
)

// An Option qualifies an operation. One that doesn't fit the operation makes it fail.
type Option struct {
	// Its names in a request for one key, and in a line of a batch.
	parameter, header, member string
	value                     string
}

// IfMatch makes a write fail with [ErrConditionFailed] unless the key has this version.
func IfMatch(etag ETag) Option {
	return Option{header: "If-Match", member: "ifMatch", value: `"` + strconv.FormatUint(uint64(etag), 10) + `"`}
}

// IfExists makes a write fail with [ErrConditionFailed] unless the key exists.
func IfExists() Option { return Option{header: "If-Match", member: "ifMatch", value: "*"} }

// IfAbsent makes a write fail with [ErrConditionFailed] if the key exists.
func IfAbsent() Option { return Option{header: "If-None-Match", member: "ifNoneMatch", value: "*"} }

// NoTTL as a TTL keeps a key for ever, also in a keyspace with a default TTL.
const NoTTL time.Duration = 1<<63 - 1

// TTL lets a key expire, after a second at least. An add applies it only to a key that it creates.
func TTL(ttl time.Duration) Option {
	if ttl == NoTTL {
		return parameter("ttl", "none")
	}
	return parameter("ttl", millis(ttl))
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

// IdempotencyKey lets you repeat a write on one key after [ErrOutcomeUnknown], for nine minutes. It
// has 1 to 64 printable ASCII characters.
func IdempotencyKey(key string) Option { return Option{header: idempotencyHeader, value: key} }

// The name is in lower case on purpose. An http.Transport repeats a request that has the key
// "Idempotency-Key" in its header map when a connection breaks. If a node refused that repeat, the client
// would report "not done" for a write that the first request may have applied.
const idempotencyHeader = "idempotency-key"

func parameter(name, value string) Option { return Option{parameter: name, member: name, value: value} }

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) + "ms" }
