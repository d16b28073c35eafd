package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which requests {@code kv backup restore} sends, and when it sends none. */
class RestoreRequestsTest {

  private static final String RECORDED = "backup restore b-1 --in DIR/none --all --record drill";
  private static final String STORED = "20261226T015320Z-e946";
  private static final String ALL_STORED =
      "backup restore " + STORED + " --in src/test/resources/backup/format-1 --all --record drill";
  private static final List<String> LIST_ONLY = List.of("GET /admin/restores");
  private static final String THREE_NODES =
      response(200, "{\"operations\":[],\"nodes\":[{},{},{}]}");

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          latest --all --keyspace orders            | are for one keyspace
          latest --all --as orders                  | are for one keyspace
          latest --record drill                     | which mean something else each time
          b-1 --record drill --replace              | which mean something else each time
          b-1 --prefix a --all                      | into one keyspace that exists
          b-1 --prefix a --replace                  | into one keyspace that exists
          b-1 --prefix a --record drill             | into one keyspace that exists
          b-1 --prefix=                             | --prefix is empty
          b-1 --prefix a --prefix64 YQ              | are both given
          b-1 --dry-run                             | need --prefix
          b-1 --overwrite                           | need --prefix
          b-1 --record Drill                        | 1 to 253 characters
          b-1 --replace-keyspace default=0          | needs --cluster
          b-1 --replace --cluster 1-1-1-1-1         | Use --replace-keyspace
          b-1 --cluster 1-1-1-1-1 --replace-keyspace default=x | is no id of keyspace default
          """)
  void optionsThatDoNotFitAreRefusedWithoutARequest(String options, String why) throws IOException {
    var command = new ScriptedCommand(folder);

    assertEquals(
        List.of(), command.requests(2, "backup restore --in DIR " + options, response(500, "")));
    command.assertReports(why);
  }

  @Test
  void aCompletedRestoreNeedsNoBackup() throws IOException {
    var command = new ScriptedCommand(folder);

    assertEquals(LIST_ONLY, command.requests(0, RECORDED, completed("b-1", "orders")));
    command.assertReports("has no backup b-1, so it is unknown whether that had more keyspaces");
  }

  @ParameterizedTest
  @CsvSource({"orders, 3", "carts orders, 0"})
  void onlyARecordOfOneKeyspaceNeedsAReadablePlace(String recorded, int exitCode)
      throws IOException {
    Files.createFile(folder.resolve("none"));

    assertEquals(
        LIST_ONLY,
        new ScriptedCommand(folder).requests(exitCode, RECORDED, completed("b-1", recorded)));
  }

  @ParameterizedTest
  @CsvSource({"orders, 0", "carts, 8", "orders --as copy, 8"})
  void aCompletedRestoreSucceedsOnlyForItsOwnKeyspaces(String keyspace, int exitCode)
      throws IOException {
    String words = RECORDED.replace("--all", "--keyspace " + keyspace);

    assertEquals(
        LIST_ONLY,
        new ScriptedCommand(folder).requests(exitCode, words, completed("b-1", "orders")));
  }

  @Test
  void aCompletedRestoreOfAllKeyspacesMustHaveThoseOfTheBackup() throws IOException {
    var command = new ScriptedCommand(folder);

    assertEquals(LIST_ONLY, command.requests(0, ALL_STORED, completed(STORED, "default")));
    assertEquals(LIST_ONLY, command.requests(8, ALL_STORED, completed(STORED, "copy")));
    command.assertReports("was completed without keyspace default");
  }

  @Test
  void aRestoreThatAnotherRunCompletesWithOtherKeyspacesIsRefused() throws IOException {
    var command = new ScriptedCommand(folder);

    assertEquals(
        List.of("GET /admin/restores", "GET /admin/cluster", "POST /admin/restores/start"),
        command.requests(
            8,
            ALL_STORED,
            response(200, "{\"restores\":[]}"),
            THREE_NODES,
            response(200, record(STORED, "copy"))));
    command.assertReports("was completed without keyspace default");
  }

  @Test
  void aWrongIdOfABackupChangesNothing() throws IOException {
    String words = RECORDED.replace("DIR/none", "DIR");

    assertEquals(
        LIST_ONLY,
        new ScriptedCommand(folder).requests(1, words, response(200, "{\"restores\":[]}")));
  }

  private static String completed(String backup, String keyspaces) {
    return response(200, "{\"restores\":[" + record(backup, keyspaces) + "]}");
  }

  private static String record(String backup, String keyspaces) {
    String restored =
        Stream.of(keyspaces.split(" "))
            .map("{'name':'%s','phase':'restored'}"::formatted)
            .collect(Collectors.joining(","));
    return "{'name':'drill','backup':'%s','phase':'completed','keyspaces':[%s]}"
        .formatted(backup, restored)
        .replace('\'', '"');
  }
}
