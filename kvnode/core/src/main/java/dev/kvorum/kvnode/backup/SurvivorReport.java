package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.replica.LogEnd;
import java.util.Optional;

/**
 * What a node tells of a replica of a lost shard. Little-endian: u8 format, u8 condition, u64 index
 * and term, u64 date, u8 1 and the range if it has one, u8 1 if it is frozen, u64 version and
 * bytes.
 *
 * @param range of its applied state; empty if it has applied nothing yet
 * @param isFrozen whether it is the donor of a merge
 * @param version the last one that it has given out
 * @param bytes of its keys and values, about
 */
public record SurvivorReport(
    Condition condition,
    LogEnd end,
    Optional<HashRange> range,
    boolean isFrozen,
    long version,
    long bytes) {

  private static final byte FORMAT = 1;

  /** The ordinal is sent. */
  public enum Condition {
    /** It isn't sealed yet, or has not applied its whole log. */
    CHANGING,
    COMPLETE,
    /** It can't apply the end of its log. */
    STUCK,
    DAMAGED,
    /** The log of its node is, so the node opens no replica. */
    LOG_DAMAGED,
    /** It has no keys, or only some of a copy that was under way. */
    INCOMPLETE,
    /** Its node never had it. */
    ABSENT,
    /** Its node doesn't answer. */
    SILENT
  }

  /** Of a replica whose log isn't known. */
  static SurvivorReport of(Condition condition) {
    return new SurvivorReport(
        condition, new LogEnd(LogPosition.ZERO, 0), Optional.empty(), false, 0, 0);
  }

  byte[] encode() {
    var out = new WireBuffer().u8(FORMAT).u8(condition.ordinal());
    out.u64(end.position().index()).u64(end.position().term()).u64(end.lastWriteMillis());
    out.u8(range.isPresent() ? 1 : 0);
    range.ifPresent(out::hashes);
    return out.u8(isFrozen ? 1 : 0).u64(version).u64(bytes).done();
  }

  static SurvivorReport decode(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "the report of a survivor",
        FORMAT,
        in ->
            new SurvivorReport(
                Condition.values()[in.get()],
                new LogEnd(new LogPosition(in.getLong(), in.getLong()), in.getLong()),
                WireBuffer.flag(in) ? Optional.of(WireBuffer.hashes(in)) : Optional.empty(),
                WireBuffer.flag(in),
                in.getLong(),
                in.getLong()));
  }
}
