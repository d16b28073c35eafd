package dev.kvorum.kvnode;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** The program's class path of jars only: the JVM ignores an AOT cache if it has directories. */
public final class JarClassPath {

  private JarClassPath() {}

  /**
   * The jars and directories of the program. The libraries of the tests are left out: their indexes
   * would take 4 MiB of a node's heap, of which the smallest pod has 54.
   */
  public static List<Path> entries() {
    try {
      String libraries = Files.readString(Path.of("target/libraries.path"));
      return Stream.concat(
              Stream.of("target/classes"), Stream.of(libraries.split(File.pathSeparator)))
          .map(entry -> Path.of(entry).toAbsolutePath())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Packs each directory into a jar in the folder, unless it is there. The first, with {@code
   * Main}, is {@code 0.jar}.
   */
  public static String in(Path folder) {
    List<String> jars = new ArrayList<>();
    for (Path entry : entries()) {
      Path jar = Files.isDirectory(entry) ? folder.resolve(jars.size() + ".jar") : entry;
      if (!Files.exists(jar)) {
        pack(entry, jar);
      }
      jars.add(jar.toString());
    }
    return String.join(File.pathSeparator, jars);
  }

  private static void pack(Path classes, Path jar) {
    String[] words = {"-c", "-f", jar.toString(), "-C", classes.toString(), "."};
    if (ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, words) != 0) {
      throw new IllegalStateException("no jar was made of " + classes);
    }
  }
}
