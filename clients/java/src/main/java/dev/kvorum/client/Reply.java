package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.RetryRules;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a node has answered to an {@link Operation}, in a response or in a line of one. Its methods
 * give the results of the public calls.
 *
 * @param deadline of the key, if a read has asked for it and the cluster can check it
 * @param clusterKeepsTtls whether the node has told such a read that all nodes take {@code
 *     ttl=keep}
 * @param problem empty for a success
 * @param announcedBytes the size of the value, in the answer to a HEAD
 */
record Reply(
    int status,
    Optional<Version> version,
    byte[] value,
    Optional<Duration> ttl,
    Optional<String> deadline,
    boolean clusterKeepsTtls,
    Optional<Duration> staleness,
    Optional<Failure.Answered> problem,
    OptionalLong announcedBytes) {
  private static final int OK = 200;
  private static final int CREATED = 201;
  private static final int NOT_MODIFIED = 304;

  static Reply read(Response response) throws IOException {
    return read(response, OptionalLong.empty());
  }

  static Reply readHead(Response response) throws IOException {
    Optional<String> length =
        response.header("Content-Length").filter(text -> text.matches("[0-9]{1,18}"));
    return read(response, length.stream().mapToLong(Long::parseLong).findFirst());
  }

  private static Reply read(Response response, OptionalLong announcedBytes) throws IOException {
    try {
      return new Reply(
          response.status(),
          version(response.version()),
          response.bytes(),
          millis(response.header("Kvorum-Ttl-Ms")),
          response.header("Kvorum-Deadline"),
          response.header("Kvorum-Keeps-Ttl").isPresent(),
          staleness(response),
          Optional.empty(),
          announcedBytes);
    } catch (NumberFormatException unreadable) {
      throw new IOException(response.endpoint() + ": a header is unreadable", unreadable);
    }
  }

  static Reply of(Failure.Answered problem) {
    return new Reply(
        problem.detail().status(),
        version(problem.version()),
        new byte[0],
        millis(problem.ttlMillis()),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.of(problem),
        OptionalLong.empty());
  }

  static Optional<Version> version(Optional<String> text) {
    return text.isPresent() ? Optional.of(Version.parse(text.get())) : Optional.empty();
  }

  static Optional<Duration> staleness(Response response) {
    return millis(response.header("Kvorum-Staleness-Ms"));
  }

  static Optional<Duration> millis(Optional<String> text) {
    return text.isPresent()
        ? Optional.of(Duration.ofMillis(Long.parseLong(text.get())))
        : Optional.empty();
  }

  /** Empty for a missing key, and for a failed condition. */
  Optional<Entry> entry(byte[] key) {
    return isSuccess()
        ? Optional.of(new Entry(key, value, newVersion(), ttl, staleness))
        : Optional.empty();
  }

  /** As {@link #entry}, without the value. */
  Optional<ListItem.Key> item(byte[] key) {
    return isSuccess()
        ? Optional.of(new ListItem.Key(key, announcedBytes.orElse(value.length), newVersion(), ttl))
        : Optional.empty();
  }

  /**
   * @param found the {@link #entry} or {@link #item} of this reply
   */
  <T> ReadResult<T> readResult(Optional<T> found) {
    if (isMissing()) {
      return new ReadResult.Missing<>();
    }
    return found.isPresent() && !isNotModified()
        ? new ReadResult.Found<>(found.get())
        : new ReadResult.ConditionFailed<>(version.orElse(Version.UNKNOWN));
  }

  boolean isMissing() {
    return problem.isPresent() && problem.get().detail().isMissingKey();
  }

  boolean isNotModified() {
    return status == NOT_MODIFIED;
  }

  /** Whether the answer to a HEAD says all that the caller needs. */
  boolean isCompleteHead() {
    return isNotModified() || (status == OK && announcedBytes.isPresent());
  }

  /** False for a missing key, and for a failed condition. Throws for a failed add. */
  boolean isSuccess() {
    if (problem.isEmpty()) {
      return true;
    }
    if (problem.get().detail().isMissingKey() || problem.get().detail().isFailedCondition()) {
      return false;
    }
    throw notDone("the add");
  }

  WriteResult writeResult() {
    return isSuccess()
        ? new WriteResult.Written(newVersion(), status == CREATED)
        : new WriteResult.ConditionFailed(version);
  }

  /** Throws for any problem. */
  Version newVersion() {
    if (problem.isPresent()) {
      throw notDone("the write");
    }
    return version.orElse(Version.UNKNOWN);
  }

  /** Throws for any problem. */
  long number() {
    if (problem.isPresent()) {
      throw notDone("the add");
    }
    return Long.parseLong(new String(value, StandardCharsets.ISO_8859_1));
  }

  OptionalLong numberInRange() {
    return problem.isPresent() && problem.get().detail().is("out-of-range")
        ? OptionalLong.empty()
        : OptionalLong.of(number());
  }

  AddResult addResult() {
    return new AddResult(numberInRange(), ttl);
  }

  NotDoneException notDone(String call) {
    return new NotDoneException(
        call, new CallFailedException(problem.orElseThrow(), RetryRules.Step.NOT_DONE));
  }
}
