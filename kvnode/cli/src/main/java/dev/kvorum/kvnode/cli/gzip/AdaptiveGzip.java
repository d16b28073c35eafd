package dev.kvorum.kvnode.cli.gzip;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes members of a gzip file at the fastest level, as packing is the slowest step of a backup.
 * The search for repeats takes most of that time. So if the first bytes have hardly any, a {@link
 * HuffmanGzip} takes the rest.
 */
public final class AdaptiveGzip extends OutputStream {

  private static final int SAMPLE_BYTES = 32 << 10;

  /** Base64 of random bytes shrinks to 75 %, by shorter codes alone. */
  private static final int PERCENT_WITHOUT_REPEATS = 70;

  private final ByteArrayOutputStream packed;
  private OutputStream member;
  private long plainBytes;
  private boolean isSampled;

  /**
   * @param packed must be empty
   */
  public AdaptiveGzip(ByteArrayOutputStream packed) throws IOException {
    this.packed = packed;
    member =
        new GZIPOutputStream(packed, SAMPLE_BYTES, true) {
          {
            def.setLevel(Deflater.BEST_SPEED);
          }
        };
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (!isSampled && plainBytes >= SAMPLE_BYTES) {
      isSampled = true;
      member.flush(); // or much of the output is still in the deflater
      if (100L * packed.size() > PERCENT_WITHOUT_REPEATS * plainBytes) {
        member.close();
        member = new HuffmanGzip(packed);
      }
    }
    plainBytes += length;
    member.write(bytes, offset, length);
  }

  @Override
  public void close() throws IOException {
    member.close();
  }
}
