package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminRoute;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.http.RawConnection.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The table of routes against the node, the reference and the console. */
class AdminRoutesTest {
  @AutoClose private static final TestServers SERVERS = new TestServers();

  static List<AdminRoute<?, ?>> routes() throws IllegalAccessException {
    List<AdminRoute<?, ?>> routes = new ArrayList<>();
    for (var field : AdminRoutes.class.getFields()) {
      routes.add((AdminRoute<?, ?>) field.get(null));
    }
    return routes;
  }

  @ParameterizedTest
  @MethodSource("routes")
  void aRouteHasAHandlerAndRefusesOtherMethodsAndParameters(AdminRoute<?, ?> route)
      throws IOException {
    String path = route.path().replace("{cut}", "0123456789abcdef").replaceAll("\\{\\w+}", "7");
    assertTrue(SERVERS.admin("OPTIONS " + path).header("allow").contains(route.method()));
    assertEquals(405, SERVERS.admin("PATCH " + path).status());
    Response refused = SERVERS.admin(route.method() + " " + path + "?unknown=1");
    assertTrue(refused.text().contains("bad-parameter"), refused::text);
  }

  @Test
  void theReferenceHasEachRouteAndNoOther() throws Exception {
    List<String> documented =
        Pattern.compile(
                "(?m)^\\| `(?:curl (?:-X (\\w+) )?[^`]*?:9081|(?=/admin/restores/))(/admin[^`'?]*)")
            .matcher(Files.readString(Checkout.file("docs/reference/admin-api.md")))
            .results()
            .map(
                row ->
                    Objects.requireNonNullElse(
                            row.group(1), row.group().contains("curl") ? "GET" : "POST")
                        + " "
                        + row.group(2))
            .toList();
    List<String> patterns =
        routes().stream().map(route -> route.method() + " " + pattern(route)).toList();
    assertEquals(
        List.of(),
        patterns.stream()
            .filter(pattern -> documented.stream().noneMatch(row -> row.matches(pattern)))
            .toList());
    assertEquals(
        List.of(),
        documented.stream().filter(row -> patterns.stream().noneMatch(row::matches)).toList());
  }

  @Test
  void theConsoleUsesOnlyRoutes() throws Exception {
    Set<String> used = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/resources"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".js")).toList()) {
        Pattern.compile("/admin/[a-z/-]+")
            .matcher(Files.readString(file))
            .results()
            .forEach(found -> used.add(found.group()));
      }
    }
    assertFalse(used.isEmpty());
    routes().forEach(route -> used.removeIf(path -> path.matches(pattern(route))));
    assertEquals(Set.of(), used);
  }

  private static String pattern(AdminRoute<?, ?> route) {
    return route.path().replaceAll("\\{\\w+}", "[^/]+");
  }
}
