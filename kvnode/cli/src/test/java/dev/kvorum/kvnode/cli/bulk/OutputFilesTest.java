package dev.kvorum.kvnode.cli.bulk;

import static dev.kvorum.kvnode.cli.bulk.RecordedImport.ofFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.export.ExportTest;
import dev.kvorum.kvnode.cli.shell.NewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where exports and rejects are written, and who may read them. */
class OutputFilesTest {

  @TempDir private Path folder;

  private Path file(String name, String mode) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "older and longer");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private static void replace(Path file) throws IOException {
    try (NewFile target = NewFile.create(file, true)) {
      target.out().write('x');
      target.complete();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-------", "r--r-----", "rw-rw-rw-"})
  void aReplacedFileKeepsItsMode(String mode) throws IOException {
    Path file = file("all", mode);
    replace(file);
    assertEquals(mode, mode(file));
    assertEquals("x", Files.readString(file));
  }

  @Test
  void aPrivateFileIsForItsOwnerAlone() throws IOException {
    try (NewFile target = NewFile.createPrivate(folder.resolve("saved"))) {
      target.complete();
    }
    assertEquals("rw-------", mode(folder.resolve("saved")));
  }

  @Test
  void nobodyElseCanReadAnUnfinishedExport() throws IOException {
    try (var _ = NewFile.create(file("all", "rw-------"), true);
        Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        assertTrue(mode(file).endsWith("------"), file + " " + mode(file));
      }
    }
  }

  @Test
  void aSymbolicLinkStaysWhetherItsTargetExistsOrNot() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("target"));
    replace(link);
    replace(link);
    assertTrue(Files.isSymbolicLink(link));
    assertEquals("x", Files.readString(folder.resolve("target")));
  }

  @Test
  void rejectsOfAPrivateFileArePrivate() throws IOException {
    file("input", "rw-r-----");
    ofFile(folder, "key,value\nrefused,1\n", "--rejects=" + folder.resolve("left")).exited(3);
    assertEquals("rw-------", mode(folder.resolve("left")));
  }

  @Test
  void aTildeIsTheHomeFolder() throws IOException {
    Typed typed = Typed.with("HOME", folder.toString());
    try (var server = new ScriptedServer(ExportTest.page("{\"key\":\"a\",\"value\":\"1\"}\n"))) {
      typed.and("KVORUM_ENDPOINTS", server.url());
      assertEquals(0, typed.run("export", "--output=~/all"), typed.err());
      assertEquals(2, typed.run("export", "--output=~ada/all"), typed.err());
      assertTrue(typed.err().contains("the shell has not expanded ~ada"), typed.err());
    }
    try (var store = new BatchServer(line -> 413)) {
      typed.and("KVORUM_ENDPOINTS", store.url());
      assertEquals(3, typed.run("import", "~/all", "--rejects=~/left"), typed.err());
      assertEquals(1, Files.readAllLines(folder.resolve("left")).size());
      assertEquals(2, typed.run("put", "a", "@~/none"));
      assertTrue(typed.err().contains("no file " + folder.resolve("none")), typed.err());
    }
  }
}
