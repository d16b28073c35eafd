package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.register.JournalPosition;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A request to one replica of a leaderless shard. The replica answers only in the epoch that the
 * request names (rule L6). As bytes, little-endian: u8 kind, u64 shard, u64 epoch, then the fields
 * of the kind.
 */
sealed interface ReplicaRequest {

  long shard();

  long epoch();

  /**
   * Asks for the versions of keys, without their values.
   *
   * @param bytesMax as in {@link GetValues}
   */
  record GetVersions(long shard, long epoch, int bytesMax, List<byte[]> keys)
      implements ReplicaRequest {}

  /**
   * Asks for a key's version and value.
   *
   * @param alone whether no other replica is asked: one that has never compared its keys with the
   *     others refuses that
   */
  record GetValue(long shard, long epoch, boolean alone, byte[] key) implements ReplicaRequest {}

  /**
   * Stores values or deletions.
   *
   * @param remainingMillis how long the sender still waits
   * @param command encoded, as the log gets it
   */
  record Store(long shard, long epoch, int remainingMillis, boolean deletes, byte[] command)
      implements ReplicaRequest {}

  /**
   * Asks for the rows of a range, unless they have this digest.
   *
   * @param alone as in {@link GetValue}
   * @param digest empty if the sender has none
   */
  record Compare(
      long shard,
      long epoch,
      boolean alone,
      KeyRange range,
      Direction direction,
      int rowsMax,
      int bytesMax,
      byte[] digest)
      implements ReplicaRequest {}

  /** Asks for a sweep, in whichever epoch: the replica has missed a write. */
  record Sweep(long shard, long epoch) implements ReplicaRequest {}

  /** Asks for the entries of the replica's journal after a position. */
  record ReadJournal(long shard, long epoch, JournalPosition after) implements ReplicaRequest {}

  /**
   * Asks for the versions and values of keys.
   *
   * @param bytesMax of values. The reply leaves out the keys that don't fit, but never the first
   */
  record GetValues(long shard, long epoch, int bytesMax, List<byte[]> keys)
      implements ReplicaRequest {}

  /** Asks for the values of keys; for a single one in the form that all versions know. */
  static ReplicaRequest values(ShardDescriptor shard, int bytesMax, List<byte[]> keys) {
    return keys.size() == 1
        ? new GetValue(shard.id(), shard.epoch(), false, keys.getFirst())
        : new GetValues(shard.id(), shard.epoch(), bytesMax, keys);
  }

  default byte[] encode() {
    return switch (this) {
      case GetVersions get when get.keys().size() == 1 ->
          begin(PeerRequestKind.GET_VERSION).bytes(get.keys().getFirst()).done();
      case GetVersions get -> encode(PeerRequestKind.GET_VERSIONS, get.bytesMax(), get.keys());
      case GetValue get ->
          begin(PeerRequestKind.GET_VALUE).u8(get.alone() ? 1 : 0).bytes(get.key()).done();
      case Store store ->
          begin(PeerRequestKind.STORE)
              .u32(store.remainingMillis())
              .u8(store.deletes() ? 1 : 0)
              .bytes(store.command())
              .done();
      case Sweep _ -> begin(PeerRequestKind.SWEEP).done();
      case ReadJournal read -> read.after().encode(begin(PeerRequestKind.READ_JOURNAL)).done();
      case GetValues get -> encode(PeerRequestKind.GET_VALUES, get.bytesMax(), get.keys());
      case Compare compare ->
          begin(PeerRequestKind.COMPARE)
              .u8(compare.alone() ? 1 : 0)
              .range(compare.range())
              .u8(compare.direction() == Direction.FORWARD ? 0 : 1)
              .u32(compare.rowsMax())
              .u32(compare.bytesMax())
              .bytes(compare.digest())
              .done();
    };
  }

  private byte[] encode(PeerRequestKind kind, int bytesMax, List<byte[]> keys) {
    WireBuffer out = begin(kind).u32(bytesMax).u32(keys.size());
    keys.forEach(out::bytes);
    return out.done();
  }

  private WireBuffer begin(PeerRequestKind kind) {
    return new WireBuffer().u8(kind.code()).u64(shard()).u64(epoch());
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such request. */
  static ReplicaRequest decode(byte[] bytes) {
    return WireBuffer.read(
        bytes, "a request to a replica", bytes[0], in -> read(PeerRequestKind.of(bytes[0]), in));
  }

  private static ReplicaRequest read(PeerRequestKind kind, ByteBuffer in) {
    long shard = in.getLong();
    long epoch = in.getLong();
    return switch (kind) {
      case GET_VERSION -> new GetVersions(shard, epoch, 0, List.of(WireBuffer.bytes(in)));
      case GET_VERSIONS ->
          new GetVersions(shard, epoch, in.getInt(), WireBuffer.list(in, WireBuffer::bytes));
      case GET_VALUE -> new GetValue(shard, epoch, WireBuffer.flag(in), WireBuffer.bytes(in));
      case STORE -> new Store(shard, epoch, in.getInt(), WireBuffer.flag(in), WireBuffer.bytes(in));
      case SWEEP -> new Sweep(shard, epoch);
      case READ_JOURNAL -> new ReadJournal(shard, epoch, JournalPosition.decode(in));
      case GET_VALUES ->
          new GetValues(shard, epoch, in.getInt(), WireBuffer.list(in, WireBuffer::bytes));
      case COMPARE ->
          new Compare(
              shard,
              epoch,
              WireBuffer.flag(in),
              WireBuffer.range(in),
              WireBuffer.direction(in),
              in.getInt(),
              in.getInt(),
              WireBuffer.bytes(in));
      default -> throw new IllegalArgumentException(kind + " is no request to a replica");
    };
  }
}
