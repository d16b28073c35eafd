package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.admin.AdminRoute;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.control.UncheckedDateException;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.AllowedMethods;
import dev.kvorum.kvnode.http.common.AuditLog;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import io.helidon.webserver.http.ServerRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Passes a request to the handler of its route, and logs changes. It checks the caller's level
 * first, then the path, the method and the parameters.
 */
final class AdminRouter {
  private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");

  /**
   * The routes that carry rows or a token, and the first steps of the commands that use them. So a
   * command on the wrong port is refused before it has changed anything.
   */
  private static final Set<AdminRoute<?, ?>> WITH_SECRETS =
      Set.of(
          AdminRoutes.MAKE_CUT,
          AdminRoutes.CUT_ROWS,
          AdminRoutes.LEADERLESS_ROWS,
          AdminRoutes.CHECK_RESTORE,
          AdminRoutes.START_RUN,
          AdminRoutes.BEGIN_RESTORE,
          AdminRoutes.LOAD_ROWS,
          AdminRoutes.NAME_STATE,
          AdminRoutes.STAGE_ROWS,
          AdminRoutes.FENCE_LOST_SHARDS,
          AdminRoutes.UNDECIDED_WRITES,
          AdminRoutes.ADD_TOKEN);

  private record Binding(
      AdminRoute<?, ?> route, Pattern path, Function<AdminCall, HttpResponse> handler) {}

  private final List<Binding> bindings = new ArrayList<>();
  private final AuditLog audit;

  AdminRouter(AuditLog audit) {
    this.audit = audit;
  }

  <A> void on(AdminRoute<?, A> route, Function<AdminCall, Answer<A>> handler) {
    String path =
        route
            .path()
            .replace("{name}", "([^/]+)")
            .replace("{id}", "(\\d{1,18})")
            .replace("{cut}", "([0-9a-f]{16})");
    bindings.add(new Binding(route, Pattern.compile(path), handler.andThen(Answer::response)));
  }

  HttpResponse answer(ServerRequest request, Caller caller) {
    String method = request.prologue().method().text();
    String path = request.prologue().uriPath().rawPath();
    Map<String, Supplier<HttpResponse>> byMethod = new HashMap<>();
    Optional<AdminLevel> needed = Optional.empty();
    boolean isBinary = false;
    for (Binding binding : bindings) {
      Matcher found = binding.path().matcher(path);
      if (found.matches()) {
        AdminRoute<?, ?> route = binding.route();
        String name = found.groupCount() == 0 ? "" : found.group(1);
        byMethod.put(route.method(), () -> call(binding, name, request, caller));
        needed = route.method().equals(method) ? Optional.of(route.level()) : needed;
        isBinary |= route.answer() == byte[].class;
      }
    }
    caller.requireAdmin(needed.orElseGet(() -> levelWithoutRoute(method, path)));
    if (byMethod.isEmpty()) {
      return Problems.answer(
          ProblemType.PATH_NOT_FOUND,
          "For the paths of the admin API, see docs/reference/admin-api.md.");
    }
    // A HEAD would use up a page of rows.
    return isBinary
        ? AllowedMethods.only("GET", request, Objects.requireNonNull(byMethod.get("GET")))
        : AllowedMethods.by(request, byMethod);
  }

  private HttpResponse call(Binding binding, String name, ServerRequest request, Caller caller) {
    if (caller.lacksRequiredTls() && WITH_SECRETS.contains(binding.route())) {
      return Problems.answer(
          ProblemType.TLS_REQUIRED,
          "Nothing was done. With tls-clients=required, this port carries no rows and no tokens: use"
              + " https:// and the TLS port, which is 9443 unless admin-tls-port says otherwise.");
    }
    var query = QueryParameters.of(request.prologue(), binding.route().parameters());
    var entry = new AuditEntry(request.prologue());
    HttpResponse response;
    try {
      response = binding.handler().apply(new AdminCall(request, caller, name, query, entry));
    } catch (UncheckedDateException e) {
      return AdminRequestResponses.notCommitted(e.outcome().how()).response();
    }
    if (!binding.route().method().equals("GET") && entry.isChange(response.status())) {
      audit.changed(
          caller.name(), request.remotePeer().address(), entry.text(), response.status().code());
    }
    return response;
  }

  /** The highest level of the reads, or of the changes, whose paths begin alike. */
  private AdminLevel levelWithoutRoute(String method, String path) {
    boolean isRead = READS.contains(method);
    return bindings.stream()
        .map(Binding::route)
        .filter(
            route ->
                READS.contains(route.method()) == isRead
                    && subject(route.path()).equals(subject(path)))
        .map(AdminRoute::level)
        .max(Comparator.naturalOrder())
        .orElse(isRead ? AdminLevel.VIEW : AdminLevel.ALL);
  }

  private static String subject(String path) {
    String[] segments = path.split("/", 4);
    return segments.length > 2 ? segments[2] : "";
  }
}
