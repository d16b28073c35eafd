package dev.kvorum.kvnode.http.usage;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Slows a stream down to a limit, as a slow network would. */
public final class PacedOutput extends FilterOutputStream {
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final LongSupplier spareBytes;
  private final Consumer<Duration> pause;

  public PacedOutput(OutputStream out, LongSupplier spareBytes, Consumer<Duration> pause) {
    super(out);
    this.pause = pause;
    this.spareBytes = spareBytes;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int written = 0; written < length; ) {
      // At least a byte, or the client takes the node for dead.
      int piece = Math.clamp(spareBytes.getAsLong(), 1, length - written);
      out.write(bytes, offset + written, piece);
      written += piece;
      if (written < length) {
        out.flush();
        pause.accept(PAUSE);
      }
    }
  }
}
