package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage.Row;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * An entry in the log of a leaderless replica, which has a log of its own. As bytes, little-endian:
 * u8 format, u8 kind, u64 epoch, then the fields of the kind.
 */
public sealed interface RegisterCommand {

  /** The replica carries it out in this epoch only. */
  long epoch();

  /** Stores clients' values or deletions, each unless the replica has a newer one. */
  record Write(long epoch, List<Row> rows) implements RegisterCommand {}

  /** The same, of values that another replica or a backup has already. */
  record Copy(long epoch, List<Row> rows) implements RegisterCommand {}

  /** Begins an epoch of the shard. */
  record Enter(long epoch, long shard, HashRange range, DeletionBounds deletions)
      implements RegisterCommand {}

  /**
   * The replica has compared all its keys with a majority of the shard's replicas.
   *
   * @param isWhole whether with all of them
   * @param deletions that it keeps
   */
  record Compared(long epoch, boolean isWhole, long deletions) implements RegisterCommand {}

  /** Removes the deletions of some keys, as far as they are forgotten. */
  record Forget(long epoch, List<byte[]> keys) implements RegisterCommand {}

  /**
   * Replaces {@link JournalState#followed}. The copies that it stands for come earlier in the log.
   */
  record Followed(long epoch, Map<Long, JournalPosition> positions) implements RegisterCommand {}

  byte FORMAT = 1;
  byte WRITE = 1;
  byte COPY = 2;
  byte ENTER = 3;
  byte COMPARED = 4;
  byte FORGET = 5;
  byte COPY_SEVERAL = 6;
  byte FOLLOWED = 7;
  byte WRITE_SEVERAL = 8;

  default byte[] encode() {
    return switch (this) {
      case Write write -> encode(write.rows(), WRITE, WRITE_SEVERAL);
      case Copy copy -> encode(copy.rows(), COPY, COPY_SEVERAL);
      case Enter enter ->
          begin(ENTER)
              .u64(enter.shard())
              .hashes(enter.range())
              .u64(enter.deletions().closed())
              .u64(enter.deletions().forgotten())
              .done();
      case Compared compared ->
          begin(COMPARED).u8(compared.isWhole() ? 1 : 0).u64(compared.deletions()).done();
      case Followed followed ->
          StoredJournal.encodeFollowed(followed.positions(), begin(FOLLOWED)).done();
      case Forget forget -> {
        WireBuffer out = begin(FORGET).u32(forget.keys().size());
        forget.keys().forEach(out::bytes);
        yield out.done();
      }
    };
  }

  private byte[] encode(List<Row> rows, byte kindOfOne, byte kindOfSeveral) {
    WireBuffer out = rows.size() == 1 ? begin(kindOfOne) : begin(kindOfSeveral).u32(rows.size());
    rows.forEach(row -> row.encode(out));
    return out.done();
  }

  private WireBuffer begin(byte kind) {
    return new WireBuffer().u8(FORMAT).u8(kind).u64(epoch());
  }

  /** Whether an encoded command is an {@link Enter}. */
  static boolean isEnter(byte[] bytes) {
    return bytes.length > 1 && bytes[1] == ENTER;
  }

  /** Throws {@link IllegalArgumentException} for bytes that this build does not know. */
  static RegisterCommand decode(byte[] bytes) {
    return WireBuffer.read(bytes, "a command of a leaderless shard", FORMAT, RegisterCommand::read);
  }

  private static RegisterCommand read(ByteBuffer in) {
    byte kind = in.get();
    long epoch = in.getLong();
    return switch (kind) {
      case WRITE -> new Write(epoch, List.of(Row.decode(in)));
      case WRITE_SEVERAL -> new Write(epoch, WireBuffer.list(in, Row::decode));
      case COPY -> new Copy(epoch, List.of(Row.decode(in)));
      case COPY_SEVERAL -> new Copy(epoch, WireBuffer.list(in, Row::decode));
      case ENTER ->
          new Enter(
              epoch,
              in.getLong(),
              WireBuffer.hashes(in),
              new DeletionBounds(in.getLong(), in.getLong()));
      case COMPARED -> new Compared(epoch, WireBuffer.flag(in), in.getLong());
      case FORGET -> new Forget(epoch, WireBuffer.list(in, WireBuffer::bytes));
      case FOLLOWED -> new Followed(epoch, StoredJournal.decodeFollowed(in));
      default -> throw new IllegalArgumentException("command " + kind + ": from a newer version");
    };
  }
}
