package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.ForeignFiles;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder of backups in which its owner has made symbolic links, and keeps other files. */
class BackupLinksTest {
  @TempDir private Path folder;
  private Path root;
  private BackupRepository repository;

  @BeforeEach
  void open() {
    root = folder.resolve("backups");
    repository = new BackupRepository("backups", new FolderTarget(root), Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void keepDeletesBehindALinkedFolderAndLeavesTheLink(int depth) throws Exception {
    Path part = part(backUp(0));
    Path link = Stream.iterate(part, Path::getParent).skip(4 - depth).findFirst().orElseThrow();
    moveAndLink(link);

    Manifest newest = backUp(1);
    keepOnly(newest);

    assertTrue(Files.isSymbolicLink(link));
    assertFalse(Files.exists(part));
    assertEquals(List.of(newest.id()), ids());
  }

  @ParameterizedTest
  @ValueSource(strings = {"manifest.json", "verified.json", "default/000001.ndjson.gz"})
  void aBackupWithALinkedFileStaysWhole(String file) throws Exception {
    Manifest old = backUp(0);
    BackupFolder backup = Points.find(repository, old.id());
    Path link = root.resolve(backup.name().path(file));
    moveAndLink(link);
    backup.markVerified(backup.point().sha256(), "1");

    String said = keepOnly(backUp(1));

    assertTrue(said.contains(file + " is a symbolic link"), said);
    assertTrue(
        Files.isSymbolicLink(link) && Files.exists(part(old)) && backup.point().isVerified());
  }

  @Test
  void retentionLeavesAllThatOthersHavePutIntoAnyFolder() throws Exception {
    Path part = part(backUp(0));
    var foreign = new ForeignFiles(folder.resolve("elsewhere"));
    foreign.plantBelow(root);

    Manifest newest = backUp(100);
    String said = keepOnly(newest);

    foreign.assertUntouched();
    assertFalse(Files.exists(part), said);
    assertEquals(List.of(newest.id()), ids());
  }

  @Test
  void filesOfOthersStayAndAreNoUnfinishedBackup() throws Exception {
    Path part = part(backUp(0));
    Path copy = Files.copy(part, part.resolveSibling("000001.ndjson"));
    Path note = Files.writeString(part.getParent().resolveSibling("notes.txt"), "mine");

    Manifest newest = backUp(100);
    String said = keepOnly(newest);

    assertTrue(Files.exists(copy) && Files.exists(note));
    assertFalse(Files.exists(part) || keepOnly(newest).contains("deleted"), said);
    assertEquals(List.of(newest.id()), ids());
  }

  @Test
  void aLinkToADiskThatIsMissingIsNamed() throws Exception {
    Files.createSymbolicLink(root, folder.resolve("unmounted"));

    for (Executable use : List.<Executable>of(() -> backUp(0), this::ids)) {
      assertTrue(
          assertThrows(Exception.class, use)
              .getMessage()
              .endsWith("unmounted, which doesn't exist"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void latestDoesNotPassOverABrokenLink(int levelsUp) throws Exception {
    backUp(0);
    moveAndLink(
        Stream.iterate(part(backUp(1)), Path::getParent).skip(levelsUp).findFirst().orElseThrow());
    Files.move(folder.resolve("other disk"), folder.resolve("unmounted"));

    var refused =
        assertThrows(CommandFailedException.class, () -> Points.find(repository, "latest"));

    assertTrue(refused.getMessage().contains("symbolic link"), refused.getMessage());
  }

  private Manifest backUp(long hour) throws Exception {
    return new FixedCut(
            FixedCut.CLUSTER,
            FixedCut.AT + hour * 3_600_000,
            "default",
            FixedCut.randomRows(1),
            RowChecksum.ZERO)
        .backUp(repository);
  }

  private Path part(Manifest backup) {
    return root.resolve(
        new BackupName(backup.cluster(), backup.id()).path("default/000001.ndjson.gz"));
  }

  private void moveAndLink(Path path) throws IOException {
    Files.createSymbolicLink(path, Files.move(path, folder.resolve("other disk")));
  }

  private String keepOnly(Manifest newest) throws IOException {
    var said = new ByteArrayOutputStream();
    repository.keep(
        1, Optional.empty(), newest, new PrintStream(said, true, StandardCharsets.UTF_8));
    return said.toString(StandardCharsets.UTF_8);
  }

  private List<String> ids() {
    return Points.backups(repository).stream().map(backup -> backup.name().id()).toList();
  }
}
