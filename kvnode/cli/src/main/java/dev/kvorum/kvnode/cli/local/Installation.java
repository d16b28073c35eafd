package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The files beside the program, in a build as in an installation: {@code jvm.options}, and native
 * libraries in {@code lib/}.
 *
 * @param program the jar, or the directory of its classes
 * @param cache the JVM's AOT cache for this program and this Java runtime
 */
record Installation(Path program, Optional<Path> cache) {

  /** The launcher makes the cache and puts its path here. */
  private static final String CACHE = "KV_AOT_CACHE";

  static Installation of(Class<?> mainClass, CommandEnvironment commandEnvironment) {
    String cache = commandEnvironment.environment().getOrDefault(CACHE, "");
    return new Installation(
        Path.of(
            URI.create(mainClass.getProtectionDomain().getCodeSource().getLocation().toString())),
        Optional.of(cache).filter(at -> !at.isEmpty()).map(Path::of));
  }

  /** JVM options of every node; those of its sizes follow them. */
  List<String> javaOptions() {
    List<String> options = new ArrayList<>();
    options.add("@" + program.resolveSibling("jvm.options"));
    options.add("-Djava.library.path=" + program.resolveSibling("lib"));
    // The cache fits the jar, and no other class path.
    if (Files.isRegularFile(program)) {
      cache.filter(Files::exists).ifPresent(at -> options.add("-XX:AOTCache=" + at));
    }
    return options;
  }
}
