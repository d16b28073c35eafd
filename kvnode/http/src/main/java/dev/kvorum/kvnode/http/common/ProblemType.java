package dev.kvorum.kvnode.http.common;

import io.helidon.http.Status;
import java.util.Locale;

/**
 * All problem types of the API. A client sees {@code type} as {@code urn:kvorum:problem:} and the
 * name in kebab case, so never rename a constant. docs/reference/errors.md lists them.
 */
public enum ProblemType {
  MALFORMED_REQUEST(Status.BAD_REQUEST_400, "The request is not valid HTTP/1.1"),
  BAD_KEY(Status.BAD_REQUEST_400, "The key cannot be read"),
  BAD_PARAMETER(Status.BAD_REQUEST_400, "A query parameter is unknown or has a bad value"),
  BAD_HEADER(Status.BAD_REQUEST_400, "A header has a bad value"),
  BAD_CURSOR(Status.BAD_REQUEST_400, "This is no cursor of this keyspace"),
  BAD_BODY(Status.BAD_REQUEST_400, "The body cannot be read"),

  NEEDS_RAFT(Status.BAD_REQUEST_400, "This needs a keyspace with mode raft"),
  UNAUTHENTICATED(Status.UNAUTHORIZED_401, "The request has no valid credential"),
  FORBIDDEN(Status.FORBIDDEN_403, "The user lacks a right"),
  TLS_REQUIRED(Status.FORBIDDEN_403, "The request needs TLS"),
  CROSS_SITE(Status.FORBIDDEN_403, "Pages of other sites can't call this node"),
  KEY_NOT_FOUND(Status.NOT_FOUND_404, "There is no such key"),
  KEYSPACE_NOT_FOUND(Status.NOT_FOUND_404, "There is no such keyspace"),
  USER_NOT_FOUND(Status.NOT_FOUND_404, "There is no such user"),
  TOKEN_NOT_FOUND(Status.NOT_FOUND_404, "There is no such token"),
  PATH_NOT_FOUND(Status.NOT_FOUND_404, "Nothing is served at this path"),
  METHOD_NOT_ALLOWED(Status.METHOD_NOT_ALLOWED_405, "The path does not take this method"),
  NOT_IN_CLUSTER(Status.NOT_FOUND_404, "The cluster has no such node, shard or operation"),
  CHANGE_REFUSED(Status.CONFLICT_409, "The cluster as it is now can't be changed so"),
  TRANSFER_REFUSED(Status.CONFLICT_409, "Leadership was not handed over"),
  NOT_SAFE_TO_STOP(Status.CONFLICT_409, "The cluster needs this node now"),
  NOT_A_NUMBER(Status.CONFLICT_409, "The key's value is no number"),
  OUT_OF_RANGE(Status.CONFLICT_409, "The sum would be out of range"),
  SUPERSEDED(Status.CONFLICT_409, "The writer has sent a later request"),
  CUT_IN_USE(Status.CONFLICT_409, "Another backup of the keyspace is running"),
  CUT_GONE(Status.GONE_410, "The cut is no longer there"),
  HISTORY_OFF(Status.CONFLICT_409, "The keyspace keeps no history to watch"),
  HISTORY_GONE(Status.GONE_410, "The history no longer has what follows the cursor"),
  PRECONDITION_FAILED(
      Status.PRECONDITION_FAILED_412,
      "The key or keyspace is not in the state that the request asked for"),
  BODY_TOO_LARGE(Status.REQUEST_ENTITY_TOO_LARGE_413, "The body is too large"),
  KEY_TOO_LONG(Status.REQUEST_URI_TOO_LONG_414, "The key is too long"),
  REQUEST_LINE_TOO_LONG(Status.REQUEST_URI_TOO_LONG_414, "The request line is too long"),
  NOT_DONE(Status.create(424, "Failed Dependency"), "Another line of the batch failed"),
  IDEMPOTENCY_KEY_REUSED(
      Status.UNPROCESSABLE_CONTENT_422, "The idempotency key belongs to another request"),
  TOO_MANY_WRITES(Status.UNPROCESSABLE_CONTENT_422, "The writer's request has too many writes"),
  RATE_LIMITED(Status.TOO_MANY_REQUESTS_429, "The user is above its rate limit"),
  INTERNAL_ERROR(Status.INTERNAL_SERVER_ERROR_500, "The node failed to answer"),
  NOT_AVAILABLE(Status.NOT_IMPLEMENTED_501, "This is not available yet"),
  BUSY(Status.SERVICE_UNAVAILABLE_503, "The node has too much to do"),
  KEYSPACE_NOT_READY(Status.SERVICE_UNAVAILABLE_503, "The keyspace does not serve yet"),
  KEYSPACE_READ_ONLY(Status.SERVICE_UNAVAILABLE_503, "The keyspace is read-only"),
  KEYSPACE_ELSEWHERE(Status.SERVICE_UNAVAILABLE_503, "Another cluster serves the keyspace"),
  NO_LEADER(Status.SERVICE_UNAVAILABLE_503, "No leader was found in time"),
  IN_TRANSACTION(Status.SERVICE_UNAVAILABLE_503, "A transaction has locked a key"),
  NO_QUORUM(Status.SERVICE_UNAVAILABLE_503, "Too few replicas of the key answer"),
  IDEMPOTENCY_TABLE_FULL(
      Status.SERVICE_UNAVAILABLE_503, "No further idempotency key or writer can be remembered now"),
  NOT_READY(Status.SERVICE_UNAVAILABLE_503, "The node is not ready"),
  OUTCOME_UNKNOWN(Status.GATEWAY_TIMEOUT_504, "It is not known whether the write was applied"),
  QUOTA_EXCEEDED(Status.INSUFFICIENT_STORAGE_507, "The keyspace is above its quota"),
  MEMORY_FULL(Status.INSUFFICIENT_STORAGE_507, "There is no memory for more keys"),
  DISK_FULL(Status.INSUFFICIENT_STORAGE_507, "There is no disk space for writes");

  private final Status status;
  private final String title;
  private final String slug = name().toLowerCase(Locale.ROOT).replace('_', '-');

  ProblemType(Status status, String title) {
    this.status = status;
    this.title = title;
  }

  public Status status() {
    return status;
  }

  String title() {
    return title;
  }

  public String slug() {
    return slug;
  }

  String urn() {
    return "urn:kvorum:problem:" + slug;
  }
}
