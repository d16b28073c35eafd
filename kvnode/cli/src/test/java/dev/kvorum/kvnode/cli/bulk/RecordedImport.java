package dev.kvorum.kvnode.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * One run of {@code kv import} against a store that refuses the key {@code refused}.
 *
 * @param lines those that were written, by key; binary data is shown as {@code 0xff}
 */
record RecordedImport(int exitCode, String err, Map<String, JsonNode> lines) {

  static RecordedImport ofFile(Path folder, String text, String... options) throws IOException {
    return run(Files.writeString(folder.resolve("input"), text).toString(), "", options);
  }

  static RecordedImport ofStream(String text, String... options) throws IOException {
    return run("-", text, options);
  }

  private static RecordedImport run(String file, String in, String... options) throws IOException {
    Map<String, JsonNode> lines = new ConcurrentHashMap<>();
    try (var store =
        new BatchServer(
            line -> {
              if (shown(line, "key").equals("refused")) {
                return 413;
              }
              lines.put(shown(line, "key"), line);
              return 200;
            })) {
      Typed typed = Typed.with("KVORUM_ENDPOINTS", store.url()).in(in.getBytes(UTF_8));
      Stream<String> command = Stream.of("import", file, "--timeout=60s");
      int exitCode = typed.run(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
      return new RecordedImport(exitCode, typed.err(), lines);
    }
  }

  private static String shown(JsonNode line, String name) {
    if (line.has(name)) {
      return line.get(name).asText();
    }
    byte[] bytes = Base64.getUrlDecoder().decode(line.get(name + "64").asText());
    String text = new String(bytes, UTF_8);
    return Arrays.equals(bytes, text.getBytes(UTF_8))
        ? text
        : "0x" + HexFormat.of().formatHex(bytes);
  }

  RecordedImport wrote(Map<String, String> expected) {
    Map<String, String> values = new TreeMap<>();
    exited(0).lines.forEach((key, line) -> values.put(key, shown(line, "value")));
    assertEquals(expected, values, err);
    return this;
  }

  /** What was sent as the TTL of a key: {@code none}, milliseconds, or nothing. */
  String ttlOf(String key) {
    JsonNode line = exited(0).lines.get(key);
    return line.path("ttl").asText() + line.path("ttlMs").asText();
  }

  RecordedImport refused(String message) {
    assertEquals(Map.of(), exited(2).lines);
    return saidOnce(message);
  }

  RecordedImport exited(int expected) {
    assertEquals(expected, exitCode, err);
    return this;
  }

  RecordedImport saidOnce(String message) {
    assertTrue(err.contains(message) && err.indexOf(message) == err.lastIndexOf(message), err);
    return this;
  }
}
