package dev.kvorum.kvnode;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** The program's class path of jars only: the JVM ignores an AOT cache if it has directories. */
public final class JarClassPath {

  private JarClassPath() {}

  /** The jars and directories of this JVM, without those of our tests. */
  public static List<Path> entries() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
        .map(Path::of)
        .toList();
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
