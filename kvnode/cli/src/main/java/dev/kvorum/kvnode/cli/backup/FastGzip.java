package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes one member of a gzip file at the fastest level. If its first bytes have hardly any
 * repeats, it stores the rest uncompressed: the search for repeats takes four times as long on such
 * text, and saves only a quarter of it.
 */
final class FastGzip extends GZIPOutputStream {

  private static final int SAMPLE_BYTES = 32 << 10;

  /** Base64 of random bytes shrinks to 75 %, by shorter codes alone. */
  private static final int PERCENT_WITHOUT_REPEATS = 70;

  private boolean isSampled;

  FastGzip(OutputStream packed) throws IOException {
    super(packed, SAMPLE_BYTES, true);
    def.setLevel(Deflater.BEST_SPEED);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    if (!isSampled && def.getBytesRead() >= SAMPLE_BYTES) {
      isSampled = true;
      flush(); // or much of the output is still in the deflater
      if (100 * def.getBytesWritten() > PERCENT_WITHOUT_REPEATS * def.getBytesRead()) {
        def.setLevel(Deflater.NO_COMPRESSION);
      }
    }
    super.write(bytes, offset, length);
  }
}
