package dev.kvorum.client;

import dev.kvorum.client.http.ProblemDetail;
import java.io.Serializable;

/**
 * An answer that is no success. {@code docs/reference/errors.md} lists the types.
 *
 * @param status of HTTP
 * @param type the last part of a node's problem type, as {@code quota-exceeded}; empty if another
 *     server has answered, such as a proxy
 * @param detail what was wrong and what to do, for people
 */
public record Problem(int status, String type, String detail) implements Serializable {
  static Problem of(ProblemDetail problem) {
    return new Problem(problem.status(), problem.type(), problem.detail());
  }
}
