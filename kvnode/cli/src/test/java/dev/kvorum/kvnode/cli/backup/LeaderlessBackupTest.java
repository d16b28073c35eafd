package dev.kvorum.kvnode.cli.backup;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.LeaderlessPage;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv backup create} with scripted nodes that have a leaderless keyspace. */
class LeaderlessBackupTest {

  private static final long VERSION = (1L << 61) + 1;
  private static final BackupRow ADA = row("ada", VERSION);
  private static final BackupRow BOB = row("bob", 7);
  private static final CutKeyspace CARTS =
      new CutKeyspace(
          "carts",
          "3",
          "leaderless",
          "memory",
          3,
          16,
          0,
          0,
          "keys",
          0,
          List.of(CutShard.ofLeaderless("3", 0)));
  private static final String RELEASED = response(204, "");

  private final List<String> requests = new CopyOnWriteArrayList<>();

  @TempDir private Path folder;

  @Test
  void allPagesAreWrittenAndTheBackupSaysThatTheyAreNotOfOneMoment() throws Exception {
    String said =
        create(
            0,
            cut(CARTS),
            page(List.of(ADA), "b"),
            page(List.of(), "bo"),
            problem(503, "busy"),
            page(List.of(BOB), ""),
            RELEASED);
    assertTrue(
        said.contains("2 rows of carts") && said.contains("; not point-in-time: carts\n"), said);
    assertEquals(
        Stream.of("", "Yg", "Ym8", "Ym8")
            .map(from -> "GET /admin/cuts/leaderless/3/rows?from64=" + from)
            .toList(),
        requests.subList(1, 5));
    assertTrue(kv("list").contains("carts (not point-in-time)"));
    assertTrue(kv("list", "--json").contains("\"notPointInTime\":[\"carts\"]"));
    assertTrue(kv("cat", "latest", "--keyspace=carts").contains("\\\"" + VERSION + "\\\""));

    BackupFolder backup = Points.find(repository(), "latest");
    Manifest manifest = backup.point().opened().manifest();
    assertTrue(manifest.allKeyspaces());
    assertEquals(VERSION, manifest.contents("carts").highestVersion());
    String text = Files.readString(folder.resolve(backup.name().path(BackupFolder.MANIFEST)));
    assertTrue(text.contains("\"notPointInTime\" : [ \"carts\" ]"), text);
  }

  @Test
  void rowsThatDoNotHaveTheSumOfTheirPagesGiveNoVerifiedBackup() throws Exception {
    var lossy =
        new LeaderlessPage(List.of(), RowChecksum.of(List.of(ADA)), Optional.of(new byte[1]));
    String said = create(3, cut(CARTS), binary(lossy.encode()), page(List.of(BOB), ""), RELEASED);
    assertTrue(said.contains("and the nodes had 2 rows"), said);
    assertFalse(Points.backups(repository()).getFirst().point().isVerified());
  }

  @Test
  void aKeyspaceThatIsDroppedMeanwhileLeavesNoBackup() throws Exception {
    create(3, cut(CARTS), page(List.of(ADA), "b"), problem(410, "cut-gone"), RELEASED);
    assertEquals(List.of(), Points.backups(repository()));
  }

  private String create(int exitCode, String... answers) throws IOException {
    UnaryOperator<String> script = ScriptedServer.inTurn(answers);
    try (var nodes =
        new ScriptedServer(
            0,
            head -> {
              requests.add(head.split("&| HTTP/", 2)[0]);
              return script.apply(head);
            })) {
      Typed typed = Typed.with("KVORUM_ADMIN", nodes.url());
      assertEquals(exitCode, typed.run("backup", "create", "--to=" + folder), typed::err);
      return typed.out() + typed.err();
    }
  }

  private String kv(String... words) {
    var typed = new Typed();
    Stream<String> all =
        Stream.concat(
            Stream.of("backup"), Stream.concat(Stream.of(words), Stream.of("--in=" + folder)));
    assertEquals(0, typed.run(all.toArray(String[]::new)), typed::err);
    return typed.out();
  }

  private BackupRepository repository() {
    return new BackupRepository("", new FolderTarget(folder), Optional.empty());
  }

  private static String cut(CutKeyspace keyspace) {
    var cut =
        new Cut(
            "5f0c2a9be1d47c01",
            FixedCut.CLUSTER,
            System.currentTimeMillis(),
            0,
            List.of(keyspace),
            List.of());
    return response(201, Manifest.JSON.valueToTree(cut).toString());
  }

  /**
   * @param next empty for the last page
   */
  private static String page(List<BackupRow> rows, String next) {
    return binary(
        new LeaderlessPage(rows, RowChecksum.of(rows), Optional.of(next.getBytes())).encode());
  }

  private static String binary(byte[] body) {
    return response(
        200,
        new String(body, StandardCharsets.ISO_8859_1),
        "Content-Type: application/octet-stream");
  }

  private static BackupRow row(String key, long version) {
    return new BackupRow(key.getBytes(), "tea".getBytes(), version, StoredValue.NEVER);
  }
}
