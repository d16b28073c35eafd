package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.Service;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.stream.Collectors;

/** Routes a listener's requests to services by the first segment of the raw path. */
record PathRoutes(List<Route> routes) implements Service {

  static final String ROOT = "/";

  /**
   * @param root such as {@code /kv}, for {@code /kv} itself and every path below {@code /kv/}
   */
  record Route(String root, Service service) {
    boolean takes(String rawPath) {
      return rawPath.startsWith(root)
          && (rawPath.length() == root.length() || rawPath.charAt(root.length()) == '/');
    }
  }

  static PathRoutes of(Route... routes) {
    return new PathRoutes(List.of(routes));
  }

  @Override
  public HttpResponse answer(ServerRequest request) {
    if (request.prologue().fragment().hasValue()) {
      throw Problem.of(ProblemType.BAD_KEY, "'#' may not stand in a request: write %23.")
          .asException();
    }
    String rawPath = request.prologue().uriPath().rawPath();
    for (Route route : routes) {
      if (route.takes(rawPath)) {
        return route.service().answer(request);
      }
    }
    String served =
        routes.stream()
            .map(Route::root)
            .filter(root -> !root.equals(ROOT))
            .collect(Collectors.joining(", "));
    return Problems.answer(
        ProblemType.PATH_NOT_FOUND, "This port serves " + served + ": see docs/reference/http.md.");
  }
}
