package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.common.AllowedMethods;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.Service;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Serves the handwritten OpenAPI document of the client port. It tells nothing about the cluster,
 * so it needs no token.
 *
 * <pre>{@code
 * curl http://127.0.0.1:8081/openapi.json
 * }</pre>
 */
final class OpenApiService implements Service {

  static final String PATH = "/openapi.json";

  private final HttpResponse document =
      new HttpResponse.Whole(
          Status.OK_200, List.of(Json.CONTENT_TYPE, CacheControl.NO_CACHE), read());

  @Override
  public HttpResponse answer(ServerRequest request) {
    if (!request.prologue().uriPath().rawPath().equals(PATH)) {
      return Problems.answer(ProblemType.PATH_NOT_FOUND, "The document is at " + PATH + ".");
    }
    QueryParameters.of(request.prologue(), Set.of());
    return AllowedMethods.read(request, () -> document);
  }

  private static byte[] read() {
    try (InputStream in = OpenApiService.class.getResourceAsStream("openapi.json")) {
      return Objects.requireNonNull(in, "the jar lacks openapi.json").readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
