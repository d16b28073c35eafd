package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.call.AttemptEnd;
import dev.kvorum.client.http.WriteOutcome;

/**
 * The answer to one line of a request.
 *
 * @param reason why it wasn't written, for people
 * @param status 0 if no node has answered this line
 */
record LineAnswer(WriteOutcome outcome, String reason, int status) {

  /** Nothing was done, and without the writer it may be. */
  static final LineAnswer WRITER_REFUSED =
      new LineAnswer(WriteOutcome.REFUSED, "the keyspace takes no writer");

  static final LineAnswer RATE_LIMITED =
      new LineAnswer(WriteOutcome.REFUSED, "the user is above its rate limit (429)");

  LineAnswer(WriteOutcome outcome, String reason) {
    this(outcome, reason, 0);
  }

  /** Whether the writer of a request can be the cause of a node's answer. */
  static boolean refusesWriter(int status, String problemType) {
    AttemptEnd end = AttemptEnd.ofNode(status, problemType);
    return end == AttemptEnd.WRITER_REJECTED || end == AttemptEnd.TABLE_FULL;
  }
}
