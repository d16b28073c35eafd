package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs kv against a bucket that archives objects, demands encryption, or doesn't sort its keys. */
@Tag("slow")
@Timeout(1800)
class BucketRulesTest {

  /** The files of a point that a lifecycle rule has archived. Rules may spare small objects. */
  enum Archived {
    ALL(".*"),
    ALL_BUT_THE_MARK(".*(gz|manifest.json)"),
    PARTS(".*gz");

    private final String files;

    Archived(String files) {
      this.files = files;
    }
  }

  private final ModelBucket bucket = new ModelBucket();
  private final Map<String, String> environment =
      new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "made-up", "AWS_SECRET_ACCESS_KEY", "made-up"));
  private final AtomicLong clock = new AtomicLong((System.currentTimeMillis() / 1000 - 300) * 1000);
  @AutoClose private MockS3Server store;
  @AutoClose private ModelAdminPort cluster;

  @BeforeEach
  void start() throws IOException {
    store = MockS3Server.plain();
    store.answerBy(bucket);
    environment.put("AWS_ENDPOINT_URL", store.url());
    cluster = new ModelAdminPort(1, () -> clock.addAndGet(3_000));
    cluster.create("a", true, Map.of());
  }

  /** Tries each subset of three backups. */
  @ParameterizedTest
  @EnumSource
  void anArchivedBackupIsListedSoHindersNoOtherAndDoesNotCount(Archived files) throws IOException {
    List<String> ids = List.of(create(), create(), create());
    Map<String, byte[]> before = Map.copyOf(bucket.objects);
    for (int subset = 0; subset < 8; subset++) {
      int bits = subset;
      List<String> archived =
          ids.stream().filter(id -> (bits >> ids.indexOf(id) & 1) == 1).toList();
      List<String> readable = ids.stream().filter(id -> !archived.contains(id)).toList();
      bucket.objects.clear();
      bucket.objects.putAll(before);
      archive(files, archived);

      assertEquals(
          ids.stream().map(id -> archived.contains(id) ? "archived" : "verified").toList(),
          listed("state"));
      for (String choice : List.of(ids.get(0), ids.get(1), "latest")) {
        String id = choice.equals("latest") ? ids.getLast() : choice;
        Typed verify = kv(archived.contains(id) ? 3 : 0, "verify", choice);
        assertEquals(
            archived.contains(id), verify.err().contains(id + " is archived"), verify.err());
      }
      assertEquals(before, bucket.objects, "nothing is marked as damaged");

      Typed keep = kv(0, "create", "--keep=2");
      assertFalse(json(keep).has("warning"), keep.out());
      List<String> left = listed("id");
      for (String id : ids) {
        boolean isBeyond = readable.stream().anyMatch(other -> other.compareTo(id) > 0);
        boolean isUnknown = archived.contains(id) && files != Archived.PARTS;
        assertEquals(
            !isBeyond || isUnknown, left.contains(id), id + " beside archived " + archived);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void anArchivedBackupIsNoCopyOfADroppedKeyspace(Archived files) throws IOException {
    cluster.create("dropped", true, Map.of());
    String lastReadableCopy = create();
    archive(files, List.of(create()));
    cluster.keyspaces.remove("dropped");
    create("--keep=1");
    assertTrue(listed("id").contains(lastReadableCopy));
  }

  @ParameterizedTest
  @EnumSource
  void noNewIncrementBuildsOnAnArchivedPoint(Archived files) throws IOException {
    create();
    for (int archived = 0; archived < 2; archived++) {
      List<String> chain = List.of(create(), create("--incremental"), create("--incremental"));
      archive(files, List.of(chain.get(archived)));
      assertEquals("archived", listed("state", "--increments").getLast());
      assertEquals(Manifest.CUT, json(kv(0, "create", "--incremental")).path("source").asText());
      kv(0, "verify", "latest");
    }
  }

  @Test
  void lookingAtABackupKeepsNoneOfItsPartsOutOfTheArchive() throws IOException {
    bucket.storageClass = ModelBucket.TIERING;
    String id = create();
    bucket.accessed.clear();
    assertEquals(List.of("verified"), listed("state"));
    create("--keep=5");

    archivePartsThatWereNotRead(id);

    assertEquals(List.of("archived", "verified"), listed("state"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"larger", "smaller"})
  void aBackupIsArchivedAlthoughOneOfItsKeyspacesIsStillRead(String keyspace) throws IOException {
    bucket.storageClass = ModelBucket.TIERING;
    cluster.create("larger", true, randomRow(300_000));
    cluster.create("smaller", true, randomRow(200_000));
    String id = create();
    bucket.accessed.clear();
    kv(0, "cat", id, "--keyspace=" + keyspace);

    archivePartsThatWereNotRead(id);

    assertEquals(List.of("archived"), listed("state"));
  }

  @Test
  void aBackupStaysWhileTheContentOfItsIncrementIsUnknown() throws IOException {
    String base = create();
    archive(Archived.ALL, List.of(create("--incremental")));
    create("--keep=1");
    assertTrue(listed("id").contains(base));
  }

  @Test
  void theNoteOfADamagedBackupOutlastsTheArchive() throws IOException {
    String damaged = create();
    bucket.objects.keySet().removeIf(key -> key.endsWith("gz"));
    kv(3, "verify", damaged);
    bucket.isArchived = key -> key.startsWith(BackupRepository.DAMAGED);
    assertFalse(json(kv(0, "create")).has("warning"));
    bucket.isArchived = key -> key.contains(damaged);
    create("--keep=5");
    assertTrue(
        bucket.objects.keySet().stream().anyMatch(key -> key.startsWith(BackupRepository.DAMAGED)));
  }

  @Test
  void theOrderOfListingsChangesNoChoice() throws IOException {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      ids.add(i % 5 == 0 ? create() : create("--incremental"));
    }
    for (Comparator<String> order :
        Stream.concat(
                Stream.of(Comparator.<String>reverseOrder()),
                IntStream.range(0, 8).mapToObj(BucketRulesTest::shuffled))
            .toList()) {
      bucket.order = order;
      assertEquals(List.of(ids.getLast()), listed("id", "--latest"));
      Instant time = BackupName.time(ids.get(3)).plusSeconds(2);
      assertEquals(List.of(ids.get(3)), listed("id", "--before=" + time));
      assertEquals(ids.subList(4, 10), listed("id", "--increments", "--since=" + time));
    }
  }

  @Test
  void aListingThatCannotBeContinuedFails() {
    store.answerBy(
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(
                    "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"
                        .getBytes(UTF_8));
          }
        });
    assertSays(kv(3, "list"), "cuts the listing off");
  }

  @ParameterizedTest
  @CsvSource({"AES256, ''", "aws:kms, ''", "aws:kms, alias/backups", "aws:kms:dsse, alias/backups"})
  void eachUploadAsksForTheEncryptionThatThePolicyDemands(String kind, String key)
      throws IOException {
    bucket.encryption = List.of(kind, key);
    assertSays(kv(3, "create"), "demands server-side encryption, set KV_S3_SERVER_SIDE_ENCRYPTION");
    environment.put("KV_S3_SERVER_SIDE_ENCRYPTION", kind);
    environment.put("KV_S3_KMS_KEY_ID", key);
    assertEquals(0, warningsOfAnUnconfirmedEncryption());
    create("--incremental");
    bucket.encryption = List.of();
    assertEquals(1, warningsOfAnUnconfirmedEncryption());
  }

  @ParameterizedTest
  @CsvSource({
    "true, '', must be AES256",
    "AES256, key, must be aws:kms",
    "'', key, must be aws:kms"
  })
  void aMistakenEncryptionIsRefused(String kind, String key, String words) {
    environment.put("KV_S3_SERVER_SIDE_ENCRYPTION", kind);
    environment.put("KV_S3_KMS_KEY_ID", key);
    assertSays(kv(2, "create"), words);
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 307, 400})
  void theRegionOfTheBucketIsNamed(int status) {
    bucket.region = "eu-west-1";
    bucket.wrongRegionStatus = status;
    assertSays(kv(3, "create"), "not in us-east-1: set AWS_REGION=eu-west-1");
    environment.put("AWS_REGION", "eu-west-1");
    kv(0, "create");
  }

  private static Comparator<String> shuffled(int seed) {
    return Comparator.comparingLong(
        key -> new SplittableRandom(31L * key.hashCode() + seed).nextLong());
  }

  private void archive(Archived files, List<String> ids) {
    bucket.isArchived =
        key -> key.matches(files.files) && ids.contains(BackupName.ofFile(key).orElseThrow().id());
  }

  private void archivePartsThatWereNotRead(String id) {
    Set<String> read = Set.copyOf(bucket.accessed);
    bucket.isArchived = key -> key.contains(id) && key.endsWith("gz") && !read.contains(key);
  }

  private static Map<String, BackupRow> randomRow(int valueBytes) {
    var value = new byte[valueBytes];
    new SplittableRandom(valueBytes).nextBytes(value);
    return Map.of("k", new BackupRow("k".getBytes(UTF_8), value, 1, StoredValue.NEVER));
  }

  private long warningsOfAnUnconfirmedEncryption() throws IOException {
    PrintStream original = System.err;
    var said = new ByteArrayOutputStream();
    System.setErr(new PrintStream(said, true, UTF_8));
    try {
      create();
    } finally {
      System.setErr(original);
    }
    return said.toString(UTF_8).lines().filter(line -> line.contains("doesn't confirm")).count();
  }

  private String create(String... options) throws IOException {
    return json(kv(0, "create", options)).required("id").asText();
  }

  private List<String> listed(String member, String... options) throws IOException {
    return json(kv(0, "list", options))
        .valueStream()
        .map(row -> row.required(member).asText())
        .toList();
  }

  private Typed kv(int exitCode, String verb, String... options) {
    List<String> words = new ArrayList<>(List.of("backup", verb));
    if (!verb.equals("cat")) {
      words.add("--json");
    }
    if (verb.equals("create")) {
      cluster.write("a", "k" + clock.get(), false);
      words.addAll(List.of("--to=s3://backups", cluster.admin()));
    } else {
      words.add("--in=s3://backups");
    }
    words.addAll(List.of(options));
    var typed = new Typed();
    environment.forEach(typed::and);
    assertEquals(exitCode, typed.run(words.toArray(String[]::new)), typed.err());
    return typed;
  }

  private static JsonNode json(Typed typed) throws IOException {
    return Manifest.JSON.readTree(typed.out());
  }

  private static void assertSays(Typed typed, String words) {
    assertTrue(typed.err().contains(words), typed.err());
  }
}
