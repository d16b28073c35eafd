package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;

/**
 * The command that deletes the first keys of a range in one shard (safety rule A21). Little-endian:
 * the fields of {@link CommandCodec#cleanUp} with {@code rowsMax}, the hashes, the range, u64 the
 * version.
 *
 * @param hashes of the keys; the shard has to own all of them
 * @param upToVersion keys with a higher version stay, so a late command deletes no later write
 * @param rowsMax keys to look at; 0 to learn only the shard's version
 */
public record DeleteKeys(HashRange hashes, KeyRange range, long upToVersion, int rowsMax)
    implements LogCommand.Stamped {

  public byte[] encode() {
    return new WireBuffer()
        .raw(CommandCodec.deletionHeader(rowsMax))
        .hashes(hashes)
        .range(range)
        .u64(upToVersion)
        .done();
  }

  static DeleteKeys decode(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "the deletion of a range",
        CommandCodec.VERSION,
        in -> {
          int rowsMax = in.position(CommandCodec.EXPIRE_BYTES - Integer.BYTES).getInt();
          return new DeleteKeys(WireBuffer.hashes(in), WireBuffer.range(in), in.getLong(), rowsMax);
        });
  }
}
