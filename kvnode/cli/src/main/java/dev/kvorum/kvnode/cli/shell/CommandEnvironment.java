package dev.kvorum.kvnode.cli.shell;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * The streams and the environment variables of a command. Data goes to {@code out} and messages go
 * to {@code err}, so that pipes get data only. Both are UTF-8 whatever the locale says.
 *
 * @param ownsProcess whether the command is all that this process runs, so that it may take over
 *     its signals and children
 */
public record CommandEnvironment(
    InputStream in,
    PrintStream out,
    PrintStream err,
    Map<String, String> environment,
    boolean ownsProcess) {

  /** The launcher sets it, which costs nothing; asking the JDK loads a line editor. */
  private static final String OUT_IS_SCREEN = "KV_OUT_IS_SCREEN";

  private static final String IN_IS_TERMINAL = "KV_IN_IS_TERMINAL";
  private static final String IN_IS_CLOSED = "KV_IN_IS_CLOSED";

  /** For a command that runs inside another program. */
  public CommandEnvironment(
      InputStream in, PrintStream out, PrintStream err, Map<String, String> environment) {
    this(in, out, err, environment, false);
  }

  /** The environment of this process. */
  public static CommandEnvironment ofProcess() {
    FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    FileOutputStream err = new FileOutputStream(FileDescriptor.err);
    return new CommandEnvironment(
        new FileInputStream(FileDescriptor.in),
        new CheckedPrintStream(out),
        new PrintStream(err, true, StandardCharsets.UTF_8),
        System.getenv(),
        true);
  }

  /** Why output was lost; empty where all was written, or where its reader has closed it. */
  public Optional<String> outFailure() {
    return out instanceof CheckedPrintStream checked ? checked.failure() : Optional.empty();
  }

  /** Whether there is no standard input at all, not even an empty one. */
  public boolean inIsClosed() {
    return environment.containsKey(IN_IS_CLOSED);
  }

  /** Whether a person reads the output, and not a program. */
  public boolean outIsScreen() {
    return environment.containsKey(OUT_IS_SCREEN);
  }

  /** Whether a person types the input. */
  public boolean inIsTerminal() {
    return environment.containsKey(IN_IS_TERMINAL);
  }

  /**
   * Lets the user type a word before a command takes data away, and fails for any other answer.
   *
   * @param warning whole sentences
   * @param done as "dropped"
   */
  public void confirm(String warning, String word, String done) {
    if (!word.equals(ask("%s Type %s to go on: ".formatted(warning, word)))) {
      throw new CommandFailedException(
          ExitCode.FAILED, "nothing was " + done, "--yes goes on without this question.");
    }
  }

  /** Prints a question, and returns the line that answers it; empty at the end of the input. */
  public String ask(String question) {
    err.print(question);
    err.flush();
    try {
      String line =
          inIsClosed()
              ? null
              : new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
      return line == null ? "" : line.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
