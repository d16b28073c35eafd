package dev.kvorum.client.admin;

import dev.kvorum.client.http.ExpectedAnswer;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One operation of the admin API. {@link AdminRoutes} has all of them.
 *
 * @param path a segment in braces stands for a name or an id
 * @param body a record of {@link AdminBodies} or of an answer, {@code byte[]}, or {@code Void}
 * @param answer a record, {@code JsonNode} if it has none, {@code byte[]}, or {@code Void} for 204
 * @param proof a node's success has one of these members, in every release. A proxy's has none
 * @param parameters of the query
 */
public record AdminRoute<B, A>(
    String method,
    String path,
    AdminLevel level,
    Class<B> body,
    Class<A> answer,
    List<String> proof,
    Set<String> parameters) {

  AdminRoute<B, A> withParameters(String... names) {
    return new AdminRoute<>(method, path, level, body, answer, proof, Set.of(names));
  }

  /**
   * A request without a body.
   *
   * @param names for the segments in braces, not encoded
   */
  public AdminRequest<A> of(String... names) {
    return request(new byte[0], names);
  }

  /** As {@link #of}, with a body. */
  public AdminRequest<A> with(B content, String... names) {
    return request(
        content instanceof byte[] bytes
            ? bytes
            : AdminJson.write((Record) content).toString().getBytes(StandardCharsets.UTF_8),
        names);
  }

  private AdminRequest<A> request(byte[] content, String... names) {
    if (path.chars().filter(c -> c == '{').count() != names.length) {
      throw new IllegalArgumentException(path + " doesn't take " + List.of(names));
    }
    String target = path;
    for (String name : names) {
      target =
          target.substring(0, target.indexOf('{'))
              + encoded(name)
              + target.substring(target.indexOf('}') + 1);
    }
    return new AdminRequest<>(
        this, new Request(method, target, Map.of(), content, Optional.of(expected())));
  }

  private ExpectedAnswer expected() {
    if (answer == Void.class) {
      return ExpectedAnswer.NO_CONTENT;
    }
    return answer == byte[].class ? ExpectedAnswer.BYTES : ExpectedAnswer.document(proof);
  }

  static String encoded(String text) {
    return KeyTarget.queryValue(text.getBytes(StandardCharsets.UTF_8));
  }
}
