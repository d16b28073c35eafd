package dev.kvorum.client.admin;

import java.util.Optional;

/**
 * The answer to a request that may start an operation: a move, or a change of a keyspace.
 *
 * @param operation its id; empty if none was needed
 */
public record StartedOperation(Optional<String> operation) {

  StartedOperation(JsonMembers json) {
    this(json.optionalText("operation"));
  }
}
