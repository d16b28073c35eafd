package dev.kvorum.client;

import static dev.kvorum.client.Option.Kind.AT_LEAST_ONCE;
import static dev.kvorum.client.Option.Kind.CONSISTENCY;
import static dev.kvorum.client.Option.Kind.EXPLAIN;
import static dev.kvorum.client.Option.Kind.IDEMPOTENCY_KEY;
import static dev.kvorum.client.Option.Kind.MAX;
import static dev.kvorum.client.Option.Kind.MAX_STALENESS;
import static dev.kvorum.client.Option.Kind.MIN;
import static dev.kvorum.client.Option.Kind.R;
import static dev.kvorum.client.Option.Kind.TIMEOUT;
import static dev.kvorum.client.Option.Kind.TTL;
import static dev.kvorum.client.Option.Kind.TTL_IF_NONE;
import static dev.kvorum.client.Option.Kind.W;
import static dev.kvorum.client.Option.Kind.WAIT;

import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Surrogates;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a call does to one key, whether it goes as a request or as a line of a batch.
 *
 * @param value empty but for a put
 * @param by 0 but for an add
 */
record Operation(
    Type type, byte[] key, byte[] value, long by, Condition condition, CallOptions options) {
  private static final byte[] NO_VALUE = new byte[0];
  private static final int KEY_BYTES_MAX = 1024;
  private static final int VALUE_BYTES_MAX = 1 << 20;

  enum Type {
    GET("get", "GET", List.of(TIMEOUT, CONSISTENCY, MAX_STALENESS, R, EXPLAIN, WAIT)),
    HEAD("head", "HEAD", GET.options),
    PUT("put", "PUT", List.of(TTL, W, TIMEOUT, EXPLAIN, WAIT, IDEMPOTENCY_KEY, AT_LEAST_ONCE)),
    DELETE("delete", "DELETE", List.of(W, TIMEOUT, EXPLAIN, IDEMPOTENCY_KEY, AT_LEAST_ONCE)),
    TOUCH("touch", "PATCH", List.of(TTL, W, TIMEOUT, EXPLAIN, IDEMPOTENCY_KEY, AT_LEAST_ONCE)),
    ADD("add", "PATCH", List.of(TTL, TTL_IF_NONE, MIN, MAX, TIMEOUT, EXPLAIN, IDEMPOTENCY_KEY)),
    /** Only in a batch. */
    CHECK("check", "", List.of());

    /** As {@code op} in a batch. */
    final String word;

    private final String method;
    private final List<Option.Kind> options;

    Type(String word, String method, List<Option.Kind> options) {
      this.word = word;
      this.method = method;
      this.options = options;
    }
  }

  Operation {
    // The repeat of a write that was applied would report that its condition has failed.
    if (options.has(AT_LEAST_ONCE) && condition != Condition.always()) {
      throw new IllegalArgumentException("a write with a condition can't be 'at least once'");
    }
    if (options.has(TTL) && options.has(TTL_IF_NONE)) {
      throw new IllegalArgumentException("an add takes either 'ttl' or 'ttl if none'");
    }
    if (type != Type.PUT && options.keepsTtl()) {
      throw new IllegalArgumentException("'keep ttl' is an option of put, not of " + type.word);
    }
  }

  Operation with(Condition other, CallOptions otherOptions) {
    return new Operation(type, key, value, by, other, otherOptions);
  }

  static Operation get(byte[] key, Option... options) {
    return read(Type.GET, key, Condition.always(), options);
  }

  static Operation read(Type type, byte[] key, Condition condition, Option... options) {
    return of(type, key, NO_VALUE, 0, condition, options);
  }

  Operation asGet() {
    return new Operation(Type.GET, key, value, by, condition, options);
  }

  static Operation put(byte[] key, byte[] value, Condition condition, Option... options) {
    return of(Type.PUT, key, value, 0, condition, options);
  }

  static Operation delete(byte[] key, Condition condition, Option... options) {
    return of(Type.DELETE, key, NO_VALUE, 0, condition, options);
  }

  static Operation touch(byte[] key, Option ttl, Condition condition, Option... options) {
    return of(Type.TOUCH, key, NO_VALUE, 0, condition, append(options, ttl));
  }

  static Operation addWithTtl(byte[] key, long by, Duration ttl, Option... options) {
    return add(key, by, Condition.always(), append(options, Option.ttlIfNone(ttl)));
  }

  private static Option[] append(Option[] options, Option last) {
    Option[] all = Arrays.copyOf(options, options.length + 1);
    all[options.length] = last;
    return all;
  }

  static Operation add(byte[] key, long by, Condition condition, Option... options) {
    return of(Type.ADD, key, NO_VALUE, by, condition, options);
  }

  static Operation check(byte[] key, Condition condition) {
    return of(Type.CHECK, key, NO_VALUE, 0, condition);
  }

  /** Copies the arrays: a repeat must be the same request, whatever the caller does to them. */
  private static Operation of(
      Type type, byte[] key, byte[] value, long by, Condition condition, Option... options) {
    return new Operation(
        type,
        key.clone(),
        value.clone(),
        by,
        condition,
        CallOptions.of(type.word, type.options, options));
  }

  static byte[] utf8(String text) {
    int index = Surrogates.indexOfHalfPair(text);
    if (index >= 0) {
      throw new IllegalArgumentException(
          "the text has half a surrogate pair at index "
              + index
              + ", as when a substring cuts an emoji in two; nothing was sent");
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the problem with which a node would reject the size of the key or the value. */
  Optional<Problem> sizeProblem() {
    if (key.length == 0) {
      return Optional.of(new Problem(400, "bad-key", "the key is empty"));
    }
    if (key.length > KEY_BYTES_MAX) {
      return Optional.of(new Problem(414, "key-too-long", tooLarge("key", key, KEY_BYTES_MAX)));
    }
    return value.length > VALUE_BYTES_MAX
        ? Optional.of(new Problem(413, "body-too-large", tooLarge("value", value, VALUE_BYTES_MAX)))
        : Optional.empty();
  }

  private static String tooLarge(String name, byte[] bytes, int bytesMax) {
    return "the " + name + " has " + bytes.length + " bytes, and the limit is " + bytesMax;
  }

  boolean isWrite() {
    return type != Type.GET && type != Type.HEAD && type != Type.CHECK;
  }

  /** Whether a line of a bulk batch does the same as its own request. */
  boolean fitsBulkLine() {
    boolean isPlainGet = type == Type.GET && condition == Condition.always();
    return (isPlainGet || isWrite()) && condition.fitsBulkLine() && options.fitsBulkLine();
  }

  Repetition repetition() {
    if (!isWrite()) {
      return Repetition.ALWAYS;
    }
    return condition.isSimple() ? options.repetition() : options.repetition().withoutWriter();
  }

  Request request(String keyspace) {
    Request request = Request.of(type.method, KeyTarget.of(keyspace, key), value);
    if (type == Type.ADD) {
      request = request.withParameter("add=" + by);
    }
    if (condition.ifMatch.isPresent()) {
      request = request.with("If-Match", condition.ifMatch.get());
    }
    if (condition.ifNoneMatch.isPresent()) {
      request = request.with("If-None-Match", condition.ifNoneMatch.get());
    }
    return options.addTo(request);
  }
}
