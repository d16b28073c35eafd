package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.Arrays;

/**
 * How far the successor of a fenced shard has taken over the rows of a survivor. Part of its
 * replicated state until it begins to serve. Little-endian: u8 format, the key, u64 bytes, u8 1 if
 * it is done.
 *
 * @param nextKey the survivor's engine key at which the next page begins
 * @param bytes of the rows so far
 */
public record FillPosition(byte[] nextKey, long bytes, boolean isDone) {

  public static final FillPosition NONE = new FillPosition(new byte[0], 0, false);

  private static final byte FORMAT = 1;

  /** Whether a page that begins at a key is the next one. */
  public boolean awaits(byte[] key) {
    return !isDone && Arrays.equals(nextKey, key);
  }

  public byte[] encode() {
    return new WireBuffer().u8(FORMAT).bytes(nextKey).u64(bytes).u8(isDone ? 1 : 0).done();
  }

  public static FillPosition decode(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "the progress of a fill",
        FORMAT,
        in -> new FillPosition(WireBuffer.bytes(in), in.getLong(), WireBuffer.flag(in)));
  }
}
