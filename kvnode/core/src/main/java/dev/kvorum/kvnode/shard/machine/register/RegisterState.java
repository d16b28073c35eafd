package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;

/**
 * The metadata that a leaderless replica stores beside its keys. As bytes, little-endian: u8
 * format, u64 each.
 *
 * @param comparedEpoch the last epoch in which it has compared all its keys with a majority of the
 *     shard's voters, itself counted; 0 if never
 * @param wholeEpoch the same, with all replicas
 * @param deletions that it had then, and keeps
 * @param bounds in its epoch
 */
public record RegisterState(
    long comparedEpoch, long wholeEpoch, long deletions, DeletionBounds bounds) {

  /** Of a new replica. */
  static final RegisterState NEW = new RegisterState(0, 0, 0, DeletionBounds.NONE);

  private static final byte FORMAT = 1;

  /**
   * Whether a replica with this state lacks deletions up to a version that its shard has forgotten.
   * Before a shard forgets deletions, each of its replicas has compared its keys with all others,
   * in the last epoch in which these versions were closed (rule L9).
   *
   * @param epoch the replica's own
   */
  boolean lacksDeletionsUpTo(long forgotten, long epoch) {
    return bounds.forgotten() < forgotten && (bounds.closed() < forgotten || wholeEpoch != epoch);
  }

  RegisterState with(DeletionBounds changed) {
    return new RegisterState(comparedEpoch, wholeEpoch, deletions, changed);
  }

  RegisterState after(RegisterCommand.Compared compared) {
    return new RegisterState(
        compared.epoch(),
        compared.isWhole() ? compared.epoch() : wholeEpoch,
        compared.deletions(),
        bounds);
  }

  static RegisterState decode(byte[] bytes) {
    return WireBuffer.read(bytes, "the state of a leaderless replica", FORMAT, RegisterState::read);
  }

  private static RegisterState read(ByteBuffer in) {
    return new RegisterState(
        in.getLong(), in.getLong(), in.getLong(), new DeletionBounds(in.getLong(), in.getLong()));
  }

  byte[] encode() {
    return new WireBuffer()
        .u8(FORMAT)
        .u64(comparedEpoch)
        .u64(wholeEpoch)
        .u64(deletions)
        .u64(bounds.closed())
        .u64(bounds.forgotten())
        .done();
  }
}
