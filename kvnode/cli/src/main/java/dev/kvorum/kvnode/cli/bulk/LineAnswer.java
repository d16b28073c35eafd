package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.WriteOutcome;

/**
 * The answer to one line of a request.
 *
 * @param reason why it wasn't written, for people
 */
record LineAnswer(WriteOutcome outcome, String reason) {

  static final LineAnswer WRITTEN = new LineAnswer(WriteOutcome.WRITTEN, "");
}
