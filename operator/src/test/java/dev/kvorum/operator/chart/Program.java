package dev.kvorum.operator.chart;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A command on the PATH. */
public final class Program {

  private static final long SECONDS_MAX = 600;

  private final String name;
  private final Path scratch;

  private Program(String name, Path scratch) {
    this.name = name;
    this.scratch = scratch;
  }

  public record Answer(int exit, String out, String err) {}

  /**
   * Skips the test if there is no such command.
   *
   * @param purpose what is not tested then
   * @param scratch a directory for its output
   */
  static Program orSkip(String name, String purpose, Path scratch) {
    assumeTrue(isThere(name), name + " is not on the PATH, and only it can tell " + purpose);
    return new Program(name, scratch);
  }

  public static boolean isThere(String name) {
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(System.getenv().getOrDefault("PATH", ""))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
  }

  Answer run(List<String> arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(name));
    command.addAll(arguments);
    Path out = scratch.resolve("out");
    Path err = scratch.resolve("err");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException(command + " did not end");
    }
    return new Answer(process.exitValue(), Files.readString(out), Files.readString(err));
  }
}
