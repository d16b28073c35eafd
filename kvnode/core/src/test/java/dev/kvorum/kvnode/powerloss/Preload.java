package dev.kvorum.kvnode.powerloss;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.kvnode.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Builds the native libraries that tests preload into nodes. */
public final class Preload {

  private static final Path TARGET = Path.of("target", "preload").toAbsolutePath();

  private Preload() {}

  /** Builds the library, or skips the test if the machine can't. */
  public static synchronized Path library(String name) throws IOException, InterruptedException {
    assumeTrue(
        System.getProperty("os.name").equals("Linux"),
        name + " is tried on Linux only, for it needs LD_PRELOAD");
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/gcc")), name + " is not tried without gcc");
    Path source = Checkout.file("kvnode/core/src/test/c/" + name + ".c");
    Path library = TARGET.resolve(name + ".so");
    if (isFresh(library, source)) {
      return library;
    }
    Files.createDirectories(TARGET);
    Path built = Files.createTempFile(TARGET, name, ".so");
    Process compiler =
        new ProcessBuilder(
                "gcc",
                "-shared",
                "-fPIC",
                "-O2",
                "-Wall",
                "-Wextra",
                "-Werror",
                "-pthread",
                "-o",
                built.toString(),
                source.toString(),
                "-ldl")
            .inheritIO()
            .start();
    if (compiler.waitFor() != 0) {
      throw new AssertionError("gcc can't build " + source.toAbsolutePath());
    }
    return Files.move(built, library, StandardCopyOption.REPLACE_EXISTING);
  }

  private static boolean isFresh(Path library, Path source) throws IOException {
    return Files.exists(library)
        && Files.getLastModifiedTime(library).compareTo(Files.getLastModifiedTime(source)) > 0;
  }
}
