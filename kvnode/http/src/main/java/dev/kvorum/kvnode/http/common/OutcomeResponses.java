package dev.kvorum.kvnode.http.common;

import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Maps an {@link Outcome} of the store to an HTTP response; no other class knows both. */
public final class OutcomeResponses {

  /**
   * Marks a response after which the write may have been applied, may be applied later, or never.
   */
  public static final Header OUTCOME_UNKNOWN =
      HeaderValues.createCached("Kvorum-Outcome", "unknown");

  /** The content type of the answer to an add. */
  public static final Header TEXT =
      HeaderValues.createCached(HeaderNames.CONTENT_TYPE, "text/plain");

  /** The maximum age of a stale read; absent if it is unknown, and on current reads. */
  private static final HeaderName STALENESS = HeaderNames.create("Kvorum-Staleness-Ms");

  private static final long NANOS_PER_MILLI = 1_000_000;

  private static final HttpResponse.Whole NOTHING_TO_DELETE =
      problem(ProblemType.KEY_NOT_FOUND, "The key did not exist, so nothing was deleted.");
  private static final HttpResponse.Whole NOTHING_TO_TOUCH =
      problem(ProblemType.KEY_NOT_FOUND, "The key doesn't exist or has expired: PUT it again.");
  private static final HttpResponse.Whole MISSING =
      problem(
          ProblemType.KEY_NOT_FOUND, "No value is stored under this key. PUT one to create it.");
  private static final HttpResponse.Whole PRECONDITION_FAILED =
      problem(
          ProblemType.PRECONDITION_FAILED,
          "Nothing was changed. The ETag is the key's version; without one the key does not"
              + " exist.");
  private static final HttpResponse.Whole TAG_NEVER_MATCHES =
      problem(
          ProblemType.PRECONDITION_FAILED,
          "Nothing was changed. If-Match has no ETag that a key can have: one is a number in quotes"
              + " without W/, which proxies that compress put before it. The answer's ETag is the"
              + " key's version; without one the key does not exist.");
  private static final HttpResponse.Whole IDEMPOTENCY_KEY_REUSED =
      problem(
          ProblemType.IDEMPOTENCY_KEY_REUSED,
          "Another request was sent with this Idempotency-Key within the last ten minutes: choose a"
              + " new one.");
  private static final HttpResponse.Whole NOT_A_NUMBER =
      problem(
          ProblemType.NOT_A_NUMBER,
          "Nothing was changed. An add needs a missing key, or a decimal number of 64 bits such as"
              + " 42 or -7, without a plus, leading zeros, blanks or a line feed.");

  /** The node repeats writes itself, so even a client's only copy may have been applied. */
  private static final HttpResponse.Whole SUPERSEDED =
      problem(
              ProblemType.SUPERSEDED,
              "The shard has seen a higher number of this writer, and no longer knows whether this"
                  + " request was applied. A writer has one request open at a time, and gives each"
                  + " new one a higher number.")
          .with(OUTCOME_UNKNOWN);

  private static final HttpResponse.Whole TOO_MANY_WRITES =
      problem(
          ProblemType.TOO_MANY_WRITES,
          "Nothing was done. A writer's number stands for up to "
              + WriterRequest.WRITES_MAX
              + " different writes, or one atomic batch: give each new request a higher one.");
  private static final HttpResponse.Whole UNKNOWN =
      problem(
              ProblemType.OUTCOME_UNKNOWN,
              "The write was proposed and not confirmed in time: it may be applied now, later or"
                  + " never. Read the key to see, or send the same request again if it had a"
                  + " writer or an Idempotency-Key.")
          .with(OUTCOME_UNKNOWN);

  private static final HttpResponse.Whole NO_LEADER =
      problem(
          ProblemType.NO_LEADER,
          "Nothing was done. The key's shard has no leader, or none that a majority confirmed: send"
              + " the request again.");
  private static final HttpResponse.Whole LOCKED =
      problem(
          ProblemType.IN_TRANSACTION,
          "Nothing was done. A key stayed locked until the timeout: send the request again. If this"
              + " lasts, 'kv status' names the shard that the lock waits for.");
  private static final HttpResponse.Whole NOT_A_MEMBER =
      problem(
          ProblemType.NOT_READY,
          "Nothing was done. This node takes no part in a cluster: ask another one. GET /admin/status on"
              + " the admin port says what it waits for.");
  private static final HttpResponse.Whole FEATURE_NOT_ENABLED =
      problem(
          ProblemType.NOT_AVAILABLE,
          "Nothing was done. This request needs all nodes to run this version, and the upgrade to"
              + " be finished: 'kv upgrade' shows what is missing.");
  private static final HttpResponse.Whole NO_SUCH_KEYSPACE =
      problem(
          ProblemType.KEYSPACE_NOT_FOUND,
          "'default' always exists; 'kv keyspaces list' shows the others.");
  private static final HttpResponse.Whole KEYSPACE_NOT_READY =
      problem(
          ProblemType.KEYSPACE_NOT_READY,
          "Nothing was done. The keyspace is being made or restored: send the request again a little later.");
  private static final HttpResponse.Whole READ_ONLY =
      problem(
          ProblemType.KEYSPACE_READ_ONLY,
          "Nothing was done. Reads go on. 'kv keyspaces set NAME --writable' allows writes again, or readOnly in the KVKeyspace if there is one.");
  private static final HttpResponse.Whole QUOTA_EXCEEDED =
      refusal(ProblemType.QUOTA_EXCEEDED, Limit.KEYSPACE_QUOTA);
  private static final HttpResponse.Whole MEMORY_FULL =
      refusal(ProblemType.MEMORY_FULL, Limit.MEMORY_ENGINE);
  private static final HttpResponse.Whole DISK_FULL =
      refusal(ProblemType.DISK_FULL, Limit.DISK_SPACE);

  private static final HttpResponse.Whole NOT_DONE =
      problem(ProblemType.NOT_DONE, "Nothing was done, as another line of the batch failed.");
  private static final HttpResponse.Whole VALUES_TOO_LARGE =
      problem(
          ProblemType.BODY_TOO_LARGE,
          "With this key, the values that the keys of the batch have are above 1 MiB together: read"
              + " or write it by itself.");

  private OutcomeResponses() {}

  public static HttpResponse.Whole of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Created(long version) ->
          HttpResponse.empty(Status.CREATED_201, Etag.header(version), CacheControl.NO_CACHE);
      case Outcome.Replaced(long version) ->
          HttpResponse.empty(Status.OK_200, Etag.header(version), CacheControl.NO_CACHE);
      case Outcome.Deleted(long version) ->
          HttpResponse.empty(Status.NO_CONTENT_204, Etag.header(version), CacheControl.NO_CACHE);
      case Outcome.NothingToDelete() -> NOTHING_TO_DELETE;
      case Outcome.PreconditionFailed(OptionalLong current) ->
          preconditionFailed(current, Preconditions.NONE);
      case Outcome.IdempotencyKeyReused() -> IDEMPOTENCY_KEY_REUSED;
      case Outcome.Unknown() -> UNKNOWN;
      case Outcome.Found found -> withAge(value(found), found.staleness());
      case Outcome.Missing(OptionalLong staleness) -> withAge(MISSING, staleness);
      case Outcome.Busy(Limit limit) -> Problems.busy(limit);
      case Outcome.NoLeader() -> NO_LEADER;
      case Outcome.Locked() -> LOCKED;
      case Outcome.OfStep _ ->
          throw new IllegalArgumentException("only coordinators get " + outcome);
      case Outcome.NotAMember() -> NOT_A_MEMBER;
      case Outcome.FeatureNotEnabled() -> FEATURE_NOT_ENABLED;
      case Outcome.NoSuchKeyspace() -> NO_SUCH_KEYSPACE;
      case Outcome.KeyspaceNotReady() -> KEYSPACE_NOT_READY;
      case Outcome.ReadOnly() -> READ_ONLY;
      case Outcome.QuotaExceeded() -> QUOTA_EXCEEDED;
      case Outcome.NeedsRaft(String keyspace) ->
          problem(
              ProblemType.NEEDS_RAFT,
              "Keyspace %s is leaderless: it has no leader to order writes, which conditions, idempotency keys, writers, a TTL, adds, atomic batches, snapshots, watches, waits and locks need. Leave these out, or use a keyspace with mode raft."
                  .formatted(keyspace));
      case Outcome.NoQuorum noQuorum -> noQuorum(noQuorum);
      case Outcome.MemoryFull() -> MEMORY_FULL;
      case Outcome.DiskFull() -> DISK_FULL;
      case Outcome.IdempotencyTableFull(Limit limit) ->
          refusal(ProblemType.IDEMPOTENCY_TABLE_FULL, limit);
      case Outcome.Added added -> withTtl(number(added), added.ttlMillis());
      case Outcome.NotANumber() -> NOT_A_NUMBER;
      case Outcome.OutOfRange _ ->
          throw new IllegalArgumentException("an add is answered with its bounds");
      case Outcome.Superseded() -> SUPERSEDED;
      case Outcome.TooManyWrites() -> TOO_MANY_WRITES;
      case Outcome.OfTransaction _, Outcome.GroupWritten _ ->
          throw new IllegalArgumentException("a batch is answered line by line");
      case Outcome.ConditionHeld(OptionalLong current) ->
          current.isPresent()
              ? HttpResponse.empty(Status.OK_200, Etag.header(current.getAsLong()))
              : HttpResponse.empty(Status.OK_200);
      case Outcome.NotDone() -> NOT_DONE;
      case Outcome.ValuesTooLarge() -> VALUES_TOO_LARGE;
    };
  }

  /** Corrects the advice of a 507: deletions free nothing while a history has the values. */
  public static HttpResponse namingHistory(HttpResponse response, Keyspace keyspace) {
    ShardSettings settings = keyspace.settings();
    if (response.status() != QUOTA_EXCEEDED.status()
        || settings.historyKeeps() != HistoryKeeps.VALUES
        || settings.historyMillis() == 0
        || !(response instanceof HttpResponse.Whole whole)
        || !whole.problem().equals(QUOTA_EXCEEDED.problem())) {
      return response;
    }
    String cause =
        ("The keyspace's history keeps overwritten and deleted values for %s, and they count towards"
                + " the quota. 'kv keyspaces set %s --history TIME' or the KVKeyspace shortens it.")
            .formatted(
                DurationText.of(Duration.ofMillis(settings.historyMillis())), keyspace.name());
    Problem problem = Problem.refusal(ProblemType.QUOTA_EXCEEDED, Limit.KEYSPACE_QUOTA, cause);
    return new HttpResponse.Whole(
        whole.status(), whole.headers(), Problems.body(problem), Optional.of(problem));
  }

  public static HttpResponse.Whole ofRead(Outcome.OfRead outcome, Preconditions preconditions) {
    return outcome instanceof Outcome.Found found && preconditions.areGiven()
        ? of(found, preconditions)
        : of(outcome);
  }

  public static HttpResponse.Whole ofWrite(
      Outcome outcome, Command.Write command, Preconditions preconditions) {
    return outcome instanceof Outcome.PreconditionFailed(OptionalLong found)
        ? command instanceof Command.Touch && found.isEmpty()
            ? NOTHING_TO_TOUCH
            : preconditionFailed(found, preconditions)
        : ofOperation(outcome, command);
  }

  public static HttpResponse.Whole ofOperation(Outcome outcome, Transaction.Op operation) {
    return outcome instanceof Outcome.OutOfRange(long current, OptionalLong ttl)
            && operation instanceof Command.Add add
        ? withTtl(outOfRange(current, add, ttl), ttl)
        : of(outcome);
  }

  private static HttpResponse.Whole outOfRange(
      long current, Command.Add add, OptionalLong ttlMillis) {
    BigInteger sum = BigInteger.valueOf(current).add(BigInteger.valueOf(add.by()));
    boolean isHigh = sum.compareTo(BigInteger.valueOf(add.max())) > 0;
    return problem(
        ProblemType.OUT_OF_RANGE,
        "Nothing was %s. The number is %d, and adding %d would give %d, which is %s %d.%s"
            .formatted(
                ttlMillis.isPresent() ? "added" : "changed",
                current,
                add.by(),
                sum,
                isHigh ? "above the maximum" : "below the minimum",
                isHigh ? add.max() : add.min(),
                ttlMillis.isPresent()
                    ? " The key expires in %d s."
                        .formatted(Math.ceilDiv(ttlMillis.getAsLong(), 1000))
                    : ""));
  }

  private static HttpResponse.Whole number(Outcome.Added added) {
    return new HttpResponse.Whole(
        added.created() ? Status.CREATED_201 : Status.OK_200,
        List.of(Etag.header(added.version()), TEXT, CacheControl.NO_CACHE),
        Long.toString(added.value()).getBytes(StandardCharsets.US_ASCII));
  }

  /** Evaluates the preconditions of a read in the order of RFC 9110 §13.2.2. */
  private static HttpResponse.Whole of(Outcome.Found found, Preconditions preconditions) {
    OptionalLong version = OptionalLong.of(found.version());
    if (!preconditions.matches(version)) {
      return withAge(preconditionFailed(version, preconditions), found.staleness());
    }
    return preconditions.isRuledOut(version)
        ? withAge(
            HttpResponse.empty(
                Status.NOT_MODIFIED_304, Etag.header(found.version()), CacheControl.NO_CACHE),
            found.staleness())
        : of(found);
  }

  /** Has another detail if no version could have met the condition. */
  public static HttpResponse.Whole preconditionFailed(
      OptionalLong current, Preconditions preconditions) {
    HttpResponse.Whole httpResponse =
        preconditions.neverMatch() ? TAG_NEVER_MATCHES : PRECONDITION_FAILED;
    return current.isPresent() ? httpResponse.with(Etag.header(current.getAsLong())) : httpResponse;
  }

  private static HttpResponse.Whole value(Outcome.Found found) {
    var whole =
        new HttpResponse.Whole(
            Status.OK_200,
            List.of(
                Etag.header(found.version()),
                HeaderValues.CONTENT_TYPE_OCTET_STREAM,
                CacheControl.NO_CACHE),
            found.value());
    return withTtl(whole, found.ttlMillis());
  }

  private static HttpResponse.Whole withTtl(HttpResponse.Whole response, OptionalLong millis) {
    return millis.isPresent() ? response.with(TimeToLive.header(millis.getAsLong())) : response;
  }

  /** Rounds up, so that a read is never reported fresher than it is. */
  private static HttpResponse.Whole withAge(
      HttpResponse.Whole httpResponse, OptionalLong stalenessNanos) {
    if (stalenessNanos.isEmpty()) {
      return httpResponse;
    }
    long millis = Math.ceilDiv(stalenessNanos.getAsLong(), NANOS_PER_MILLI);
    return httpResponse.with(HeaderValues.create(STALENESS, Long.toString(millis)));
  }

  private static HttpResponse.Whole refusal(ProblemType type, Limit limit) {
    return Problems.answer(Problem.refusal(type, limit, limit.cause()));
  }

  private static HttpResponse.Whole noQuorum(Outcome.NoQuorum outcome) {
    String cause =
        outcome.replicas() == 0
            ? "Too few replicas answer."
            : "%d of %d replicas answer and %d are needed; w=one and r=one need 1."
                .formatted(outcome.answering(), outcome.replicas(), outcome.replicas() / 2 + 1);
    return Problems.answer(
        outcome
            .limit()
            .map(
                limit -> Problem.refusal(ProblemType.NO_QUORUM, limit, cause + " " + limit.cause()))
            .orElseGet(() -> Problem.of(ProblemType.NO_QUORUM, "Nothing was done. " + cause)));
  }

  private static HttpResponse.Whole problem(ProblemType type, String detail) {
    return Problems.answer(type, detail);
  }
}
