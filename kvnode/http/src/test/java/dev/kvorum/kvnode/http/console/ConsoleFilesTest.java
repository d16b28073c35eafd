package dev.kvorum.kvnode.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsoleFilesTest {

  private static final Map<String, String> FILES =
      Map.of("index.html", "{{build}}/a.css {{build}}/b", "a.css", "{{build}}", "keys/b.js", "b");

  @TempDir Path folder;

  @Test
  void allFilesTogetherStayUnder120KilobytesGzipped() {
    long bytes = ConsoleFiles.bundled().gzippedBytes();
    assertTrue(bytes < 120_000, bytes + " bytes");
  }

  @Test
  void onlyThePageNamesTheBuildAndTheOthersLieBelowIt() throws IOException {
    ConsoleFiles files = ConsoleFiles.in(write(folder, FILES));
    String build = files.build();
    assertEquals(Optional.of(build + "/a.css " + build + "/b"), text(files, ""));
    assertEquals(Optional.of("{{build}}"), text(files, build + "/a.css"));
    assertEquals(Optional.of("b"), text(files, build + "/keys/b.js"));
    assertEquals(Optional.empty(), text(files, build + "/index.html"));
  }

  @Test
  void aJarHasTheSameBuildAsAFolder() throws IOException {
    Path jar = folder.resolve("http.jar");
    try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
      write(zip.getPath("/"), FILES);
    }
    String build = ConsoleFiles.in(write(folder, FILES)).build();
    assertEquals(Optional.of("b"), text(ConsoleFiles.in(jar), build + "/keys/b.js"));
  }

  @Test
  void eachNameAndContentCountsForTheBuild() throws IOException {
    List<Map<String, String>> variants =
        List.of(
            Map.of("a", "bc"),
            Map.of("a", "bd"),
            Map.of("b", "bc"),
            Map.of("ab", "c"),
            Map.of("a", "bc", "index.html", ""));
    Set<String> builds = new HashSet<>();
    for (Map<String, String> files : variants) {
      builds.add(ConsoleFiles.in(write(Files.createTempDirectory(folder, ""), files)).build());
    }
    assertEquals(variants.size(), builds.size());
  }

  private static Path write(Path classes, Map<String, String> files) throws IOException {
    for (var file : files.entrySet()) {
      Path path = classes.resolve("console").resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    return classes;
  }

  private static Optional<String> text(ConsoleFiles files, String path) {
    return files.at(path).map(file -> new String(file.plain(), UTF_8));
  }
}
