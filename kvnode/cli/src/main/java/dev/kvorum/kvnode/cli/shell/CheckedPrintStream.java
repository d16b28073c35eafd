package dev.kvorum.kvnode.cli.shell;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the error of a failed write: a {@link PrintStream} says only that one failed. */
public final class CheckedPrintStream extends PrintStream {

  private static final int BUFFER_BYTES = 16 * 1024;

  /** The system's message when the reader of the output has closed it, as {@code head} does. */
  private static final String READER_LEFT = "Broken pipe";

  private final Target target;

  public CheckedPrintStream(OutputStream out) {
    this(new Target(out));
  }

  private CheckedPrintStream(Target target) {
    super(new BufferedOutputStream(target, BUFFER_BYTES), false, StandardCharsets.UTF_8);
    this.target = target;
  }

  /** Why output was lost; empty where all was written, or where its reader has closed it. */
  public Optional<String> failure() {
    flush();
    return Optional.ofNullable(target.failure)
        .map(failure -> String.valueOf(failure.getMessage()))
        .filter(words -> !words.contains(READER_LEFT));
  }

  private static final class Target extends FilterOutputStream {

    private volatile @Nullable IOException failure;

    Target(OutputStream out) {
      super(out);
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        out.write(bytes, offset, length);
      } catch (IOException e) {
        failure = e;
        throw e;
      }
    }
  }
}
