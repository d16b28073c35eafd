package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A valid setting that the machine can't fulfil ends a start with one line, and exit code 3. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class StartFailureProcessTest {

  private static final List<String> PORTS =
      List.of("client-port", "admin-port", "peer-port", "client-tls-port", "admin-tls-port");

  enum Source {
    FLAG,
    ENVIRONMENT,
    FILE
  }

  @TempDir private Path folder;

  private final Map<String, String> settings = new LinkedHashMap<>();

  @BeforeEach
  void chooseSettings() {
    int first = FreePorts.first(PORTS.size());
    PORTS.forEach(name -> settings.put(name, Integer.toString(first + PORTS.indexOf(name))));
    var ca = new TestCa("only");
    KeyFiles files = ca.write(folder.resolve("tls"), ca.issue());
    settings.put("data", folder.resolve("data").toString());
    settings.put("form", "127.0.0.1:" + settings.get("peer-port"));
    settings.put("tls-nodes", "required");
    settings.put("tls-cert", files.certificate().toString());
    settings.put("tls-key", files.key().toString());
    settings.put("tls-ca", files.ca().toString());
    settings.put("tls-name", TestCa.NAME);
  }

  @ParameterizedTest
  @CsvSource({
    "client-port, FLAG",
    "admin-port, ENVIRONMENT",
    "peer-port, FILE",
    "client-tls-port, FILE",
    "admin-tls-port, FLAG"
  })
  void aTakenPortIsNamed(String setting, Source source) throws Exception {
    int port = Integer.parseInt(settings.get(setting));
    try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      assertRefused(setting, source, "%s %d can't be opened on 127.0.0.1".formatted(setting, port));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "203.0.113.7, FILE, doesn't have that address now",
    "2001:db8::7, FLAG, this machine has no IPv6",
    "absent.invalid, ENVIRONMENT, this name doesn't resolve"
  })
  void aHostThatTheMachineLacksIsNamed(String host, Source source, String why) throws Exception {
    settings.put("host", host);

    String line = assertRefused("host", source, "host '" + host + "' can't be used");

    assertTrue(line.contains(why), line);
  }

  /** Returns the line. The node resolves names from an empty file, and has no IPv6. */
  private String assertRefused(String setting, Source source, String words)
      throws IOException, InterruptedException {
    String value = settings.remove(setting);
    List<String> arguments = new ArrayList<>(List.of("serve"));
    settings.forEach((name, each) -> arguments.add("--" + name + "=" + each));
    ProcessBuilder builder = PackagedNode.command(arguments);
    builder.command().add(1, "-Djdk.net.hosts.file=" + Files.createFile(folder.resolve("hosts")));
    builder.command().add(1, "-Djava.net.preferIPv4Stack=true");
    String origin = give(builder, setting, value, source);
    Path log = folder.resolve("log");

    Process node = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertEquals(3, node.waitFor(), Files.readString(log));
    } finally {
      node.destroyForcibly();
    }

    List<String> lines =
        Files.readAllLines(log).stream().filter(line -> !line.contains("level=info")).toList();
    assertEquals(1, lines.size(), lines::toString);
    String line = lines.getFirst();
    assertTrue(line.startsWith("kv serve: " + origin) && line.contains(words), line);
    return line;
  }

  /** Returns how the node names this source. */
  private String give(ProcessBuilder builder, String setting, String value, Source source)
      throws IOException {
    return switch (source) {
      case FLAG -> {
        builder.command().add("--" + setting + "=" + value);
        yield "flag --" + setting;
      }
      case ENVIRONMENT -> {
        String variable = "KVORUM_" + setting.toUpperCase(Locale.ROOT).replace('-', '_');
        builder.environment().put(variable, value);
        yield "environment " + variable;
      }
      case FILE -> {
        Path file = Files.writeString(folder.resolve("kvorum.yaml"), setting + ": " + value);
        builder.command().add("--config=" + file);
        yield "file " + file + ", line 1";
      }
    };
  }
}
