package dev.kvorum.client;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.core.JsonFactory;
import dev.kvorum.client.http.ScriptedServer;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users of keys and locks need only {@code jackson-core}, and a success needs not even that. */
class DependenciesTest {

  private static final Pattern OPTIONAL =
      Pattern.compile("com/fasterxml/jackson/(?!core/)|dev/kvorum/client/admin/|shedlock");

  @ParameterizedTest
  @ValueSource(strings = {"", "call", "http", "lock", "tls"})
  void noClassRefersToAnOptionalDependency(String name) throws Exception {
    Path folder = Path.of(location(Kvorum.class).toURI()).resolve("dev/kvorum/client/" + name);
    try (Stream<Path> listing = Files.list(folder)) {
      List<Path> files = listing.filter(Files::isRegularFile).toList();
      assertFalse(files.isEmpty());
      for (Path file : files) {
        assertFalse(
            OPTIONAL.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).find(),
            file::toString);
      }
    }
  }

  @Test
  void aGetAndAPutSucceedWithoutJackson() throws Exception {
    assertEquals("7", sendWith("GET", response(200, "1", "ETag: \"7\"")));
    assertEquals("7", sendWith("PUT", response(201, "", "ETag: \"7\"")));
  }

  @Test
  void aProblemIsReadWithJacksonCoreAlone() throws Exception {
    assertEquals("forbidden", sendWith("GET", problem(403, "forbidden"), JsonFactory.class));
  }

  /** Runs {@link Sender} with only the JDK, the client and the jars of these classes. */
  private static Object sendWith(String method, String answer, Class<?>... libraries)
      throws Exception {
    URL[] classPath =
        Stream.concat(Stream.of(Kvorum.class, Sender.class), Stream.of(libraries))
            .map(DependenciesTest::location)
            .toArray(URL[]::new);
    try (var node = new ScriptedServer(answer);
        var loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
      return loader
          .loadClass(Sender.class.getName())
          .getMethod("send", String.class, String.class)
          .invoke(null, method, node.url());
    }
  }

  static URL location(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  /** Sends a request as {@code kv} does. */
  public static final class Sender {

    private Sender() {}

    public static String send(String method, String url) {
      try (Kvorum kvorum = Kvorum.builder().endpoints(url).timeout(Duration.ofMinutes(1)).build()) {
        Keyspace keys = kvorum.keyspace("default");
        return String.valueOf(
            method.equals("PUT") ? keys.put("a", "") : keys.get("a").orElseThrow().version());
      } catch (NotDoneException failed) {
        return failed.problem().orElseThrow().type();
      }
    }
  }
}
