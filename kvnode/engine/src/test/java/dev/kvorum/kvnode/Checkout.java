package dev.kvorum.kvnode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds files of the repository, whichever module the test runs in. */
public final class Checkout {

  private static final Path ROOT = Path.of(Files.isDirectory(Path.of("../.mvn")) ? ".." : "../..");

  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

  private Checkout() {}

  /** Takes a path from the repository's root, and returns it relative to the working directory. */
  public static Path file(String path) {
    return ROOT.resolve(path);
  }

  /** The Java files of all modules, with their tests. */
  public static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (var module : MODULE.matcher(Files.readString(file("pom.xml"))).results().toList()) {
      try (Stream<Path> files = Files.walk(file(module.group(1)).resolve("src"))) {
        files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
      }
    }
    return sources;
  }
}
