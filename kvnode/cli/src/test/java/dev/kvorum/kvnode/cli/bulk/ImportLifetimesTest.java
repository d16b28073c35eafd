package dev.kvorum.kvnode.cli.bulk;

import static dev.kvorum.kvnode.cli.bulk.RecordedImport.ofStream;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.format.Content;
import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.format.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An import honours what a row says about the life of its key, or refuses and names the choices.
 */
class ImportLifetimesTest {

  private static final String SESSIONS = "--keyspace=sessions";
  private static final String ETCD_ROW =
      "{\"key\":\"YQ==\",\"create_revision\":2,\"mod_revision\":2,\"version\":1,\"value\":\"eA==\"";
  private static final String CONSUL_ROW =
      "{\"Key\":\"a\",\"Value\":\"eA==\",\"Flags\":0,\"CreateIndex\":1,\"ModifyIndex\":1";

  @TempDir private Path folder;

  private static String row(String members) {
    return "{\"key\":\"a\",\"value\":\"x\"," + members + "}\n";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"a\",\"value\":\"x\",\"etag\":\"7\",\"permanent\":true}",
        "{\"key\":\"a\",\"value\":\"x\",\"ttl\":-1}",
        "key,value,ExpiresAt\na,x,never\n",
        ETCD_ROW + "}",
        CONSUL_ROW + ",\"LockIndex\":0}"
      })
  void aPermanentKeyStaysSoUnlessTheUserGivesATtl(String text) throws IOException {
    assertEquals("none", ofStream(text, SESSIONS).ttlOf("a"));
    assertEquals("5000", ofStream(text, SESSIONS, "--ttl=5s").ttlOf("a"));
    assertEquals("", ofStream(text, SESSIONS, "--ttl=default").ttlOf("a"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"a\",\"value\":\"x\",\"etag\":\"7\"}",
        "{\"key64\":\"YQ==\",\"value64\":\"eA==\"}",
        "key,value,key64,value64\na,x,,\n",
        "a\t1\nb\t2\nc/\t3\n"
      })
  void anOldExportNeedsADecisionWhereItsKeysMightExpire(String text) throws IOException {
    ofStream(text, SESSIONS).refused("key 'a': the file doesn't say").saidOnce("--ttl none");
    ofStream(text, SESSIONS, "--dry-run").refused("has a default TTL");
    ofStream(text, "--keyspace=unsaid").refused("too old to say");
    assertEquals("", ofStream(text).ttlOf("a"));
    assertEquals("none", ofStream(text, SESSIONS, "--ttl=none").ttlOf("a"));
    assertEquals("", ofStream(text, SESSIONS, "--ttl=default").ttlOf("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"key64\":\"YQ==\",\"value\":\"x\"}", "key64,value\nYQ==,x\n"})
  void aListThatDoesNotShowThatItIsACopyNeedsNoDecision(String text) throws IOException {
    assertEquals("", ofStream(text, SESSIONS).saidOnce("default TTL").ttlOf("a"));
  }

  @Test
  void theTextOfAScanNeedsADecision() throws IOException {
    ofStream("a\t1\n", SESSIONS, "--format=scan").refused("the file doesn't say");
  }

  @Test
  void aRowThatIsPermanentAndExpiresIsRefused() throws IOException {
    for (String text :
        List.of(
            row("\"permanent\":true,\"ttlMs\":5000"),
            row("\"expiresAtMillis\":1700000000000,\"permanent\":true"),
            row("\"ttlMs\":-1,\"expiresAt\":\"2023-11-14T22:13:20Z\""),
            row("\"ttl\":\"none\",\"expiresAtMillis\":1700000000000"),
            "key,value,expiresAt,ttlMs\na,x,never,5000\n")) {
      ofStream(text).refused("says that the key is permanent, but the row also has");
    }
    assertEquals("none", ofStream(row("\"permanent\":true,\"ttl\":\"none\"")).ttlOf("a"));
    assertEquals("5000", ofStream(row("\"permanent\":false,\"ttlMs\":5000")).ttlOf("a"));
  }

  @Test
  void aTtlThatWasAddedToADumpContradictsNothing() throws IOException {
    String text = ETCD_ROW + ",\"ttlMs\":5000}";
    assertEquals("5000", ofStream(text, "--format=etcd").ttlOf("a"));
    assertEquals("none", ofStream(text, "--format=etcd", "--ignore=ttlMs").ttlOf("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "0", "\"yes\""})
  void permanentIsTrueOrFalse(String value) throws IOException {
    ofStream(row("\"permanent\":" + value)).refused("'permanent' takes true or false");
  }

  @Test
  void theTtlsOfAnOldExportRestartOnlyOnRequest() throws IOException {
    String text = row("\"etag\":\"7\",\"ttlMs\":5000");
    ofStream(text).refused("key 'a': the file has the time").saidOnce("--restart-ttls");
    ofStream(text, "--ttl=none").refused("--restart-ttls");
    assertEquals("5000", ofStream(text, "--restart-ttls").ttlOf("a"));
  }

  @Test
  void anExportOfConsulNeedsADecisionBecauseItHidesSessions() throws IOException {
    String plain = "{\"key\":\"a\",\"flags\":0,\"value\":\"eA==\"}";
    String text = plain + "{\"key\":\"lock\",\"flags\":3304740253564472344,\"value\":\"eA==\"}";
    ofStream(text).refused("whether a session held").saidOnce("--leased permanent");
    ofStream(text, "--leased=skip").refused("whether a session held");
    ofStream(text, "--leased=30s").refused("whether a session held");
    ofStream(text, "--leased=permanent").wrote(Map.of("a", "x", "lock", "x"));
    assertEquals(
        "none", ofStream(text, SESSIONS, "--leased=skip-known").wrote(Map.of("a", "x")).ttlOf("a"));
    Path rejects = folder.resolve("left");
    ofStream(plain.replace("\"a\"", "\"\""), "--rejects=" + rejects).exited(3);
    ofStream(Files.readString(rejects).replace("\"\"", "\"a\"")).refused("whether a session held");
  }

  @Test
  void aTypedRowLivesAsAfterAPut() throws IOException {
    assertEquals("", ofStream(row("\"ttlMs\":null"), SESSIONS).saidOnce("default TTL").ttlOf("a"));
    assertEquals("30000", ofStream(row("\"ttl\":\"30s\"")).ttlOf("a"));
    assertEquals("none", ofStream(row("\"ttl\":\"none\""), "--ttl=5s").ttlOf("a"));
  }

  @Test
  void anExpiredKeyComesBackOnlyIfTtlsRestart() throws IOException {
    for (String text :
        List.of(
            row("\"ttlMs\":5000,\"expiresAtMillis\":1700000000000"),
            "key,value,expiresAt,ttlMs\na,x,2023-11-14T22:13:20Z,5000\n",
            "key,value,expiresAt,ttlMs\na,x,2023-11-14 23:13:20+0100,5000.0\n",
            "key,value,expiresAt,ttlMs\na,x,2023-11-14 23:13:20.5+01,5000\n")) {
      ofStream(text).wrote(Map.of()).saidOnce("1 key is left out");
      assertEquals("5000", ofStream(text, "--restart-ttls").ttlOf("a"));
    }
    ofStream(row("\"expiresAtMillis\":17"), "--restart-ttls")
        .refused("it has an expiry but no ttlMs, so its TTL can't begin anew.");
  }

  @Test
  void theTimeThatALineWaitsIsTakenOffItsTtl() throws IOException {
    var builder = new ImportBatchBuilder(LineKind.PUT);
    var text = new Content.Text("a");
    builder.add(new Row.Pair(1, text, text, new Lifetime.Until(9000, OptionalLong.of(5))), 0);
    assertEquals(
        "{\"key\":\"a\",\"value\":\"a\",\"ttlMs\":2000}\n",
        new String(builder.take().orElseThrow().bodyOf(List.of(0), 7000), StandardCharsets.UTF_8));
  }

  @Test
  void rejectsKeepTheEndOfTheirKeys() throws IOException {
    Instant end = Instant.ofEpochMilli(System.currentTimeMillis() + 3_600_000);
    Path rejects = folder.resolve("left");
    ofStream(
            "key,value,expiresAt,export\n,x,%1$s,begin\nrefused,x,%1$s,end\n".formatted(end),
            "--rejects=" + rejects)
        .exited(3);
    List<String> lines = Files.readAllLines(rejects);
    assertTrue(lines.get(0).endsWith("\"expiresAt\":\"" + end + "\"}"), lines::toString);
    assertTrue(
        lines.get(1).endsWith("\"expiresAtMillis\":" + end.toEpochMilli() + "}"), lines::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ETCD_ROW + ",\"lease\":7587818290816322434}",
        CONSUL_ROW + ",\"LockIndex\":1,\"Session\":\"adf4238a\"}",
        CONSUL_ROW + ",\"LockIndex\":1}",
        "{\"key\":\"a\",\"flags\":3304740253564472344,\"value\":\"eA==\"}",
        "{\"key\":\"a\",\"flags\":16210313421097356768,\"value\":\"eA==\"}"
      })
  void aLeasedKeyNeedsADecisionAlsoAmongRejects(String text) throws IOException {
    ofStream(text).refused("line 1, key 'a': it had a lease").saidOnce("--leased skip");
    ofStream(text, "--ttl=none").refused("it had a lease");
    ofStream(text, "--leased=skip").wrote(Map.of()).saidOnce("1 key is left out");
    assertEquals("30000", ofStream(text, "--leased=30s").ttlOf("a"));
    assertEquals("none", ofStream(text, "--leased=permanent").ttlOf("a"));
    Path rejects = folder.resolve("left");
    ofStream(text, "--rejects=" + rejects).exited(3);
    ofStream(Files.readString(rejects)).refused("it had a lease");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ttl=300", "pttl=300", "expiration_ttl=60", "expires=2030-01-01", "validUntil=soon",
        "expiresAt=2030-01-01", "Max-Age=5", "deleted=true", "base64=true", "isBase64Encoded=true",
        "encoding=utf-16", "format=hex", "compressed=1"
      })
  void aFieldThatMayChangeTheMeaningIsRefusedUntilItIsIgnored(String field) throws IOException {
    String name = field.substring(0, field.indexOf('='));
    String value = field.substring(name.length() + 1);
    for (String text :
        List.of(
            row("\"%s\":\"%s\"".formatted(name, value)),
            "key,value,%s\na,x,%s\n".formatted(name, value))) {
      ofStream(text).refused("key 'a': '" + name + "'").saidOnce("--ignore '" + name + "'");
      assertEquals("", ofStream(text, "--ignore=" + name).wrote(Map.of("a", "x")).ttlOf("a"));
    }
  }

  @Test
  void fieldsThatSayNothingOfLifeOrEncodingAreLeftOut() throws IOException {
    ofStream(
            row(
                "\"release\":7,\"bottle\":\"x\",\"base64\":false,\"expires\":null,\"encoding\":\"UTF-8\""))
        .wrote(Map.of("a", "x"));
    ofStream("session,ttl\na,x\n", "--key-column=session", "--value-column=ttl")
        .wrote(Map.of("a", "x"));
  }

  @Test
  void aDryRunRefusesTheTtlsThatANodeWould() throws IOException {
    long century = System.currentTimeMillis() + Duration.ofDays(36_500).toMillis();
    ofStream(row("\"expiresAtMillis\":" + century), "--dry-run").exited(2);
    ofStream(row("\"expiresAtMillis\":" + century)).refused("key 'a': it expires in more than 31");
    ofStream(row("\"ttlMs\":" + (TtlRules.TTL_MILLIS_MAX + 1))).refused("more than 31 years");
    ofStream(row("\"ttlMs\":5"), "--keyspace=carts", "--dry-run").exited(2);
    ofStream("key,value\na,x\n", "--keyspace=carts", "--ttl=5s").refused("is leaderless");
    ofStream(row("\"permanent\":true"), "--keyspace=carts").wrote(Map.of("a", "x"));
  }
}
