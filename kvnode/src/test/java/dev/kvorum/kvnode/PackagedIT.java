package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Checks the archive, and the files that the image takes from {@code target}. */
class PackagedIT {

  private static final String NEEDED = "target/image/lib/needed-parts.jar";

  @Test
  void theImageHasTheNativeLibrariesOfBothProcessors() throws IOException {
    Set<String> taken = context();
    assertTrue(taken.contains("target/lib/librocksdbjni-linux64.so"), taken.toString());
    assertTrue(taken.contains("target/lib/librocksdbjni-linux-aarch64.so"), taken.toString());
    // These generate the machine code that calls LMDB.
    assertTrue(taken.stream().anyMatch(file -> file.contains("jnr-x86asm-")), taken.toString());
    assertTrue(taken.stream().anyMatch(file -> file.contains("jnr-a64asm-")), taken.toString());
    assertTrue(taken.contains(NEEDED), taken.toString());
    try (var needed = new ZipFile(NEEDED)) {
      for (String library :
          List.of(
              "org/lmdbjava/native/x86_64-linux-gnu.so",
              "org/lmdbjava/native/aarch64-linux-gnu.so",
              "jni/x86_64-Linux/libjffi-1.2.so",
              "jni/aarch64-Linux/libjffi-1.2.so",
              "jnr/constants/platform/linux/Errno.class",
              "jnr/constants/platform/linux/aarch64/Errno.class")) {
        assertTrue(needed.getEntry(library) != null, library);
      }
    }
  }

  /** The files that {@code .dockerignore} lets through. The last matching line decides. */
  private static Set<String> context() throws IOException {
    List<String> rules =
        Files.readAllLines(Path.of(".dockerignore")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList();
    try (Stream<Path> files = Files.walk(Path.of("target"), 3)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> isTaken(file, rules))
          .map(Path::toString)
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  private static boolean isTaken(Path file, List<String> rules) {
    boolean taken = true;
    for (String rule : rules) {
      boolean takes = rule.startsWith("!");
      String pattern = takes ? rule.substring(1) : rule;
      var matcher =
          FileSystems.getDefault().getPathMatcher("glob:{" + pattern + "," + pattern + "/**}");
      if (pattern.equals("*") || matcher.matches(file)) {
        taken = takes;
      }
    }
    return taken;
  }

  @Test
  void theArchiveHasFixedOwnersAndTimesAndIsWorldReadable() throws Exception {
    List<String> odd = new ArrayList<>();
    for (String line : tar("--utc", "-tvzf").lines().toList()) {
      String mode =
          line.endsWith("/")
              ? "drwxr-xr-x"
              : line.matches(".*/bin/(kubectl-)?kv") ? "-rwxr-xr-x" : "-rw-r--r--";
      if (!line.matches(mode + " root/root +\\d+ 2026-01-01 00:00 kvorum-.*")) {
        odd.add(line);
      }
    }
    assertEquals(List.of(), odd);
  }

  @Test
  void everyLibraryInTheArchiveHasItsLicence() throws Exception {
    String notice = Files.readString(Path.of("src/main/installation/NOTICE"));
    List<String> without = new ArrayList<>();
    int seen = 0;
    for (String line : tar("-tzf").lines().filter(line -> line.endsWith(".jar")).toList()) {
      Path jar = Path.of("target", line.substring(line.indexOf('/') + 1));
      // Our own, and repacked parts of others, which the notice names.
      if (!Files.exists(jar) || jar.getFileName().toString().matches("(kvnode|kvorum).*")) {
        continue;
      }
      seen++;
      String name = jar.getFileName().toString().replaceFirst("[-_].*", "");
      try (var opened = new ZipFile(jar.toFile())) {
        boolean own =
            opened.stream().anyMatch(entry -> entry.getName().matches("META-INF/LICENSE.*"));
        if (!own && !notice.contains(name)) {
          without.add(line);
        }
      }
    }
    assertEquals(List.of(), without);
    assertTrue(seen > 30, seen + " jars");
    assertTrue(tar("-tzf").contains("/LICENSE\n") && tar("-tzf").contains("/NOTICE\n"));
  }

  private static String tar(String... options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("tar"));
    command.addAll(List.of(options));
    command.add(System.getProperty("installation"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), text);
    return text;
  }
}
