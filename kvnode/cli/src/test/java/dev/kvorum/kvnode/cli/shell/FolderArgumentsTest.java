package dev.kvorum.kvnode.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FolderArgumentsTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "backup salvage --data=none --scratch=none --to=sftp:host:/x, write ./sftp:host:/x",
    "backup salvage --data=none --scratch=nas:/x --to=none, --scratch 'nas:/x' looks like a remote",
    "backup list --in=me@nas:backups, looks like a remote",
    "backup list --in=127.0.0.1:9000/backups, looks like a remote",
    "backup verify latest --in=b2:bucket, looks like a remote",
    "local status --data=nas:, looks like a remote",
    "backup list --in=~bob/x, has not expanded ~bob",
    "backup list --in=~/x, has not expanded ~"
  })
  void aPathThatCannotBeMeantLiterallyIsRefused(String command, String words) {
    var typed = new Typed();
    assertEquals(2, typed.run(command.split(" ")), typed.err());
    assertTrue(typed.err().contains(words), typed.err());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup salvage --data=none --scratch=none --to=~/file",
        "backup salvage --data=~/file --scratch=~ --to=none",
        "backup list --in=~/file",
        "local status --data=~/file"
      })
  void aTildeIsTheHomeFolder(String command) throws IOException {
    Path unusable = Files.createFile(folder.resolve("file"));
    Typed typed = Typed.with("HOME", folder.toString());
    typed.run(command.split(" "));
    assertTrue(typed.err().contains(unusable.toString()), typed.err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"~/x", "~bob/x", "sftp:host:/x"})
  void anExistingFolderStaysReachableWithAWarning(String text) throws IOException {
    Path existing = Files.createDirectories(folder.resolve(text));
    assertTrue(warningOfLiteral(text).contains("the local path " + existing));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nas:backups", "minio:9000/x", "$HOME/x", "~old"})
  void aDoubtfulNameIsTakenWithAWarning(String text) {
    assertTrue(warningOfLiteral(text).contains("is taken literally"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"x", "./~/x", "./nas:/x", "/mnt/nas:/x", "x~", "kv@2026-01-02T03:04:05+01:00/x"})
  void otherPathsAreTakenSilently(String text) {
    assertEquals("", warningOfLiteral(text));
  }

  private String warningOfLiteral(String text) {
    Typed typed = Typed.with("HOME", folder.resolve("home").toString());
    assertEquals(
        folder.resolve(text), new FolderArguments(typed.terminal(), folder).resolve("--in", text));
    return typed.err();
  }
}
