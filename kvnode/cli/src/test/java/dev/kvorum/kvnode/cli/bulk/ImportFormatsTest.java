package dev.kvorum.kvnode.cli.bulk;

import static dev.kvorum.kvnode.cli.bulk.RecordedImport.ofFile;
import static dev.kvorum.kvnode.cli.bulk.RecordedImport.ofStream;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of other programs. Real servers of Consul and etcd wrote those in the resources. */
class ImportFormatsTest {

  @TempDir private Path folder;

  private static String resource(String name) throws IOException {
    return Files.readString(Path.of("src/test/resources/cli/import", name));
  }

  private static String etcdRow(String key64, String others) {
    return "{\"key\":\"%s\",\"create_revision\":2,\"mod_revision\":2,\"version\":1%s}"
        .formatted(key64, others);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "consul-export.json",
        "consul-http.json",
        "etcd-get.json",
        "etcd-http.json",
        "etcd-kvs.ndjson"
      })
  void consulAndEtcdAreDecoded(String name) throws IOException {
    var keys =
        new HashMap<>(Map.of("app/pool", "5", "app/title", "Grüne Ecke", "app/logo", "0xfffefb00"));
    if (name.endsWith(".json")) {
      keys.put("app/empty", "");
    }
    String format = name.startsWith("etcd") ? "JSON of etcd" : "JSON of Consul";
    String[] options =
        name.equals("consul-export.json") ? new String[] {"--leased=permanent"} : new String[0];
    ofFile(folder, resource(name), options).wrote(keys).saidOnce(format);
    ofStream(resource(name), options).wrote(keys).saidOnce(format);
  }

  @Test
  void anEditedDumpNeedsItsFormat() throws IOException {
    String exact = "{\"key\":\"a\",\"flags\":0,\"value\":\"NQ==\"}\n";
    ofFile(folder, exact + "{\"key\":\"b\",\"flags\":0,\"value\":\"yes\"}")
        .refused("--format consul");
    ofStream(exact.replace("}", ",\"by\":\"me\"}")).refused("--format consul");
    ofStream(etcdRow("YQ==", ",\"by\":\"me\"")).refused("--format etcd");
    ofStream(exact.replace("NQ==", "no base64")).wrote(Map.of("a", "no base64"));
  }

  @Test
  void formatOverridesTheContent() throws IOException {
    String row = "{\"key\":\"YQ==\",\"flags\":0,\"value\":\"NQ==\"}";
    assertFalse(
        ofStream(row, "--format=ndjson").wrote(Map.of("YQ==", "NQ==")).err().contains("--format"));
    ofStream(row, "--format=etcd").wrote(Map.of("a", "5"));
    ofStream("{\"key\":\"a\",\"value\":\"NQ==\"}", "--format=consul", "--leased=permanent")
        .wrote(Map.of("a", "5"));
    ofFile(folder, "{\"key\":\"a\",\"value\":\"yes\"}", "--format=consul").refused("isn't base64");
    ofStream(row, "--format=etcd", "--key-column=a").refused("takes neither");
  }

  @Test
  void aRowFarBelowIsNoticed() throws IOException {
    String text =
        "{\"key\":\"a\",\"flags\":0,\"value\":\"NQ==\"}"
            + " ".repeat(4 << 20)
            + "\n{\"key\":\"b\",\"value\":\"test\"}";
    ofStream(text, "--leased=permanent").refused("--format consul");
    ofStream(text, "--stream", "--leased=permanent")
        .exited(3)
        .saidOnce("line 2, key 'b' was refused: it has other members than Consul");
  }

  @Test
  void aDumpOfEtcdThatLacksKeysOrValuesIsRefused() throws IOException {
    String header = "{\"header\":{\"revision\":2}";
    String row = etcdRow("YQ==", ",\"value\":\"NQ==\"");
    String page = header + ",\"kvs\":[" + row + "],\"more\":true,\"count\":2}";
    String last = header + ",\"kvs\":[" + row.replace("YQ", "Yg") + "],\"count\":1}";
    ofStream(page).refused("more keys");
    ofStream(page, "--incomplete").wrote(Map.of("a", "5"));
    ofStream(page + last).wrote(Map.of("a", "5", "b", "5"));
    ofStream(page.replace("\"count\":2", "\"count\":3") + last).refused("more keys");
    ofStream(header + ",\"count\":2}").refused("more keys");
    ofStream(etcdRow("YQ==", "")).refused("--keys-only");
    ofStream(header + "}").wrote(Map.of());
    ofFile(folder, page.substring(0, page.indexOf(']'))).refused("it is no JSON");
  }

  @Test
  void aPlainObjectHasAKeyForEachMember() throws IOException {
    ofStream("{\"app/pool\":\"5\",\"cursor\":\"x\"}").wrote(Map.of("app/pool", "5", "cursor", "x"));
    ofStream("{\"key\":\"a\",\"value\":\"x\",\"by\":\"me\"}").wrote(Map.of("a", "x"));
    ofStream("{\"cursor\":\"AQ\"}").refused("ends with a cursor");
    ofStream("{\"key\":1.10,\"value\":true}", "--format=object")
        .wrote(Map.of("key", "1.10", "value", "true"));
  }

  @Test
  void mistypedRowsAndErrorsAreNoPlainObjects() throws IOException {
    ofFile(folder, "{\"key\":\"a\",\"valeu\":\"x\"}").refused("it has no 'value'");
    ofFile(folder, "{\"id\":\"a\"}\n{\"id\":\"b\"}")
        .refused("line 1: it has no 'key'")
        .saidOnce("also line 2");
    ofFile(folder, "{\"error\":\"denied\",\"code\":7}").refused("--format object");
  }

  @Test
  void ignoredMembersAreNamedOnce() throws IOException {
    String rows =
        "{\"key\":\"a\",\"value\":\"x\",\"by\":\"me\"}\n{\"key\":\"a\",\"value\":\"x\",\"by\":{},\"at\":1}";
    ofFile(folder, rows).exited(0).saidOnce("ignored members: 'by', 'at'\n");
    ofStream(rows).exited(0).saidOnce("ignored members: 'by', 'at'\n");
  }

  @Test
  void aTimeThatIsTheKeyIsNoExpiry() throws IOException {
    ofStream("{\"expiresAtMillis\":\"17\",\"value\":\"x\"}", "--key-column=expiresAtMillis")
        .wrote(Map.of("17", "x"));
  }

  @Test
  void anExpiryOfMinusOneMeansNone() throws IOException {
    var run =
        ofStream("{\"key\":\"a\",\"value\":\"x\",\"expiresAtMillis\":-1}").wrote(Map.of("a", "x"));
    assertFalse(run.lines().get("a").has("ttlMs"));
  }

  @Test
  void aRepeatedHeaderIsNoKey() throws IOException {
    ofStream("key,value\na,1\nkey,value\nb,2\n\ufeffkey,value\n")
        .wrote(Map.of("a", "1", "b", "2"))
        .saidOnce("line 3 repeats the header");
  }

  @Test
  void aCommentBeforeJsonIsBlamed() throws IOException {
    for (String comment : List.of("// settings", "# a, b\n", "/*\n text\n */")) {
      ofStream(comment + "\n{\"key\":\"a\",\"value\":\"x\"}\n").refused("line 1: it is no JSON");
    }
  }

  @Test
  void aRowOfADumpInOneLineIsNamedByItsKey() throws IOException {
    String large = etcdRow("Ymln", ",\"value\":\"" + "eHh4".repeat(400_000) + "\"");
    ofStream("[" + etcdRow("YQ==", "") + "," + large + "]")
        .refused("line 1, key 'big': the value is too large");
  }

  @Test
  void aHugeStringIsNamedByItsLine() throws IOException {
    ofFile(folder, "\n{\"key\":\"a\",\"value\":\"" + "x".repeat(9 << 20) + "\"}")
        .refused("line 2: a member is too large")
        .saidOnce("key 'a'");
  }

  @Test
  void resumingSkipsNoRowOfALineWithManyRows() throws IOException {
    ofStream("[{\"key\":\"a\",\"value\":\"x\"},{\"key\":\"b\",\"val", "--stream")
        .exited(3)
        .saidOnce("--from-line 1\n");
  }

  @Test
  void aLineIsOpenUntilAllItsBatchesAreWritten() {
    var checkpoint = new ImportCheckpoint(1);
    checkpoint.begin(1);
    checkpoint.begin(1);
    checkpoint.readTo(2);
    checkpoint.advance(
        new ImportBatch(new byte[0], new int[2], new long[] {1}, new int[1], new long[1]), 0, 1);
    assertEquals(1, checkpoint.first());
  }
}
