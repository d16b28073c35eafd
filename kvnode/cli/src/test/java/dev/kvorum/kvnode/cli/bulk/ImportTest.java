package dev.kvorum.kvnode.cli.bulk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportTest {

  private static final ToIntFunction<JsonNode> WRITES_ALL = line -> 200;

  @TempDir private Path folder;

  private String file(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  private static Typed at(BatchServer store) {
    return Typed.with("KVORUM_ENDPOINTS", store.url());
  }

  private static ToIntFunction<JsonNode> refusing(String key, int status) {
    return line -> line.path("key").asText().equals(key) ? status : 200;
  }

  @Test
  void rejectedRowsKeepTheirColumnsAndCanBeImportedAgain() throws IOException {
    String file = file("u.csv", "key,value\na,1\nb,2,3\n");
    Path rejects = folder.resolve("left.ndjson");
    try (var store = new BatchServer(WRITES_ALL)) {
      assertEquals(3, at(store).run("import", file, "--rejects=" + rejects));
      String line = Files.readString(rejects);
      assertTrue(line.endsWith(",\"column1\":\"b\",\"column2\":\"2\",\"column3\":\"3\"}\n"), line);
      assertEquals(
          0,
          at(store)
              .run("import", rejects.toString(), "--key-column=column1", "--value-column=column2"));
      assertEquals(Map.of("a", "1", "b", "2"), store.values);
    }
  }

  @Test
  void theLastLineOfEachKeyWinsDespiteFailedRequests() throws IOException {
    StringBuilder text = new StringBuilder("key,value\n");
    Map<String, String> expected = new HashMap<>();
    for (int i = 0; i < 30_000; i++) {
      String key = "k/" + ThreadLocalRandom.current().nextInt(100);
      text.append(key).append(',').append(i).append('\n');
      expected.put(key, Integer.toString(i));
    }
    ToIntFunction<JsonNode> unsteady =
        line ->
            switch (ThreadLocalRandom.current().nextInt(10_000)) {
              case 0, 1 -> 503;
              case 2 -> 0;
              default -> 200;
            };
    try (BatchServer store = new BatchServer(unsteady)) {
      Typed typed = at(store);
      String file = file("many.csv", text.toString());
      assertEquals(0, typed.run("import", file, "--timeout=300ms", "--json"), typed.err());
      assertEquals("{\"written\":30000,\"rejected\":0}\n", typed.out());
      assertEquals(expected, store.values);
    }
  }

  @Test
  void requestsFitThroughIngresses() throws IOException {
    String value = "x".repeat(100_000);
    String text = "key,value\n" + ("a/1," + value + "\n").repeat(30);
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      assertEquals(0, at(store).in(text.getBytes(StandardCharsets.UTF_8)).run("import", "-"));
      assertTrue(store.bodies.size() >= 4, "bodies: " + store.bodies);
      assertTrue(store.bodies.stream().allMatch(size -> size <= 900 << 10), "" + store.bodies);
    }
  }

  @Test
  void nothingIsWrittenWhereAnyLineCannotBe() throws IOException {
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      Typed typed = at(store);
      assertEquals(2, typed.run("import", file("bad.csv", "key,value\na,1\n,2\nb,3,4\n")));
      assertEquals(List.of(), store.bodies);
      assertTrue(typed.err().contains("line 3: the key is empty"), typed.err());
      assertTrue(typed.err().contains("line 4, key 'b': it has 3 columns"), typed.err());
    }
  }

  @Test
  void rejectsAreCollectedAndCanBeImported() throws IOException {
    String file = file("some.csv", "key,value\na,1\nno,2\n,3\nb,4\n");
    String rejects = folder.resolve("rejects.ndjson").toString();
    try (BatchServer store = new BatchServer(refusing("no", 413))) {
      Typed typed = at(store);
      assertEquals(3, typed.run("import", file, "--rejects", rejects), typed.err());
      assertEquals(Map.of("a", "1", "b", "4"), store.values);
      assertTrue(typed.out().contains("2 others are in " + rejects), typed.out());
    }
    List<String> lines = Files.readAllLines(Path.of(rejects));
    assertTrue(
        lines.contains(
            "{\"line\":3,\"reason\":\"status 413: as the test"
                + " wants\",\"key\":\"no\",\"value\":\"2\"}"),
        lines.toString());
    Files.write(Path.of(rejects), lines.stream().filter(line -> line.contains("no")).toList());
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      assertEquals(0, at(store).run("import", rejects));
      assertEquals(Map.of("no", "2"), store.values);
    }
  }

  @Test
  void earlyEndSaysWhereToGoOn() throws IOException {
    String file = file("some.csv", "key,value\na,1\nb,2\nno,3\nb,4\n");
    try (BatchServer store = new BatchServer(refusing("no", 413))) {
      Typed typed = at(store);
      assertEquals(3, typed.run("import", file, "--connections=1"));
      assertTrue(typed.err().contains("line 4, key 'no' was refused"), typed.err());
      assertTrue(typed.err().contains("To go on, add: --from-line 4"), typed.err());
    }
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      assertEquals(0, at(store).run("import", file, "--from-line=4"));
      assertEquals(Map.of("no", "3", "b", "4"), store.values);
    }
  }

  @Test
  void standardInputIsCheckedFirstUnlessItIsStreamed() throws IOException {
    byte[] text = "key,value\na,1\nb,2\nc,\"open\nd,4\n".getBytes(StandardCharsets.UTF_8);
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      Typed typed = at(store);
      assertEquals(2, typed.in(text).run("import", "-"), typed.err());
      assertEquals(List.of(), store.bodies);
      assertEquals(3, typed.run("import", "-", "--stream"), typed.err());
      assertEquals(Map.of("a", "1", "b", "2"), store.values);
      assertTrue(typed.err().contains("--from-line 4"), typed.err());
    }
  }

  @Test
  void keptInputLeavesNoFileAndNamesAFolderThatIsMissing() throws IOException {
    try (BatchServer store =
        new BatchServer(line -> folder.toFile().list().length == 0 ? 200 : 413)) {
      Typed typed = at(store).in("key,value\na,1\n".getBytes(StandardCharsets.UTF_8));
      assertEquals(0, typed.and("TMPDIR", folder.toString()).run("import", "-"), typed.err());
      assertEquals(2, typed.and("TMPDIR", folder + "/none").run("import", "-"));
      assertTrue(typed.err().contains("Set TMPDIR"), typed.err());
    }
  }

  @Test
  void aRequestThatANodeRefusesForOneLineNamesTheLineOfTheFileAndIsNoUsageError()
      throws IOException {
    String file = file("some.csv", "title\n\nkey,value\na,1\nno,2\n");
    try (BatchServer store = new BatchServer(refusing("no", 400))) {
      Typed typed = at(store);
      assertEquals(3, typed.run("import", file, "--connections=1"));
      assertTrue(typed.err().contains("line 5, key 'no' was refused: as the test"), typed.err());
    }
  }

  @Test
  void dryRunSendsNothing() throws IOException {
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      Typed typed = at(store);
      String file = file("some.csv", "Key;Other;Value\na;x;1\n");
      assertEquals(0, typed.run("import", file, "--dry-run"));
      assertEquals("1 line can be written\n  a = 1\n", typed.out());
      assertTrue(typed.err().contains("separator ';'"), typed.err());
      assertEquals(List.of(), store.bodies);
    }
  }

  @Test
  void aKeyspaceLevelErrorEndsTheImportAtOnce() throws IOException {
    String file = file("some.csv", "key,value\na,1\nb,2\n");
    Path rejects = folder.resolve("rejects.ndjson");
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      Typed typed = at(store);
      assertEquals(3, typed.run("import", file, "--keyspace=none", "--rejects=" + rejects));
      assertTrue(typed.err().contains("there is no such keyspace"), typed.err());
      assertEquals(3, typed.run("import", file, "--keyspace=old", "--rejects=" + rejects));
      assertTrue(typed.err().contains("not there yet (501)"), typed.err());
    }
    assertEquals("", Files.readString(rejects));
  }

  @Test
  void clusterThatIsNotThereIsNamedAtOnce() throws IOException {
    Typed typed;
    try (BatchServer store = new BatchServer(WRITES_ALL)) {
      typed = at(store);
    }
    assertEquals(3, typed.run("import", file("some.csv", "key,value\na,1\n")));
    assertTrue(typed.err().contains("no node can be reached"), typed.err());
  }

  @Test
  void progressHasRateAndPart() {
    assertEquals("500 lines, 250/s, 50 %", ImportProgress.text(500, OptionalLong.of(1000), 2));
    assertEquals("500 lines, 250/s", ImportProgress.text(500, OptionalLong.empty(), 2));
  }
}
