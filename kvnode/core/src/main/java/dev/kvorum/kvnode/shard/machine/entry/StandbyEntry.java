package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.List;

/**
 * The commands that change a shard of a standby. Each may be applied any number of times, at any
 * time. Little-endian: u8 version, i64 stamp, u8 operation, u64 round, and the other members in
 * their order.
 */
public sealed interface StandbyEntry extends LogCommand.Stamped {
  /** The round that meta had open when the command was made; 0 in a copy, which only remembers. */
  long round();

  /** Stores changed keys beside the values, until their round is committed or given up. */
  record Stage(long round, List<BackupRow> rows) implements StandbyEntry {}

  /**
   * Opens a round, and takes some rows of the round before it away: into the values if that round
   * is the committed one.
   *
   * @param bytesMax of these rows; a larger one is taken alone
   * @param dateMillis in a promotion, the time to which the shard advances; otherwise 0
   */
  record Settle(long round, long committedRound, int bytesMax, long dateMillis)
      implements StandbyEntry {}

  /**
   * Stores records of the source's idempotency keys and writers, as {@code RetryRecords} gives
   * them.
   */
  record Remember(long round, List<BackupRow> records) implements StandbyEntry {}

  default byte[] encode() {
    var out = new WireBuffer().u8(CommandCodec.VERSION).u64(0);
    return (switch (this) {
          case Stage stage ->
              BackupRow.encode(stage.rows(), out.u8(CommandCodec.STAGE).u64(round()));
          case Settle settle ->
              out.u8(CommandCodec.SETTLE)
                  .u64(round())
                  .u64(settle.committedRound())
                  .u32(settle.bytesMax())
                  .u64(settle.dateMillis());
          case Remember remember ->
              BackupRow.encode(remember.records(), out.u8(CommandCodec.REMEMBER).u64(round()));
        })
        .done();
  }

  static StandbyEntry decode(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "a command of a standby",
        CommandCodec.VERSION,
        in -> {
          in.getLong();
          return switch (in.get()) {
            case CommandCodec.STAGE -> new Stage(in.getLong(), BackupRow.decode(in));
            case CommandCodec.SETTLE ->
                new Settle(in.getLong(), in.getLong(), in.getInt(), in.getLong());
            default -> new Remember(in.getLong(), BackupRow.decode(in));
          };
        });
  }
}
