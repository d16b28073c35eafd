package dev.kvorum.operator.observe;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.client.admin.AdminProblem;
import dev.kvorum.client.admin.AdminRoute;
import dev.kvorum.client.http.AnswerJudge;
import java.io.IOException;
import java.net.http.HttpResponse;

/**
 * Accepts only answers that a node would send. A service mesh, a proxy, or another pod that has
 * received a node's address may answer, too: its 200 is no permit to stop a node, and its 404
 * doesn't mean that a user's tokens are revoked.
 */
final class AdminAnswers {

  private static final JsonMapper JSON = new JsonMapper();

  private AdminAnswers() {}

  /**
   * Throws {@link IOException} for any other answer. It never quotes the body, which may be a
   * token.
   */
  static <A> AdminResponse<A> of(AdminRoute<?, A> route, HttpResponse<byte[]> response)
      throws IOException {
    AdminResponse<A> answer;
    try {
      answer =
          new AdminResponse<>(
              response.statusCode(), JSON.readTree(response.body()), route.answer());
    } catch (IOException _) {
      throw notFromNode(response);
    }
    boolean isFromNode =
        answer.isSuccess()
            ? route.proof().stream().anyMatch(answer.body()::hasNonNull)
            : answer.as(AdminProblem.class).type().startsWith(AnswerJudge.TYPE_PREFIX);
    if (!isFromNode) {
      throw notFromNode(response);
    }
    return answer;
  }

  private static IOException notFromNode(HttpResponse<?> response) {
    return new IOException(
        "the answer of %s to %s is not from a node (HTTP %d%s), so the outcome is unknown: check for a proxy or service mesh before the admin port"
            .formatted(
                response.uri().getAuthority(),
                response.request().method() + " " + response.uri().getPath(),
                response.statusCode(),
                response
                    .headers()
                    .firstValue("Location")
                    .map(target -> ", redirect to " + target)
                    .orElse("")));
  }
}
