package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import dev.kvorum.kvnode.shard.machine.time.DateHistory;
import dev.kvorum.kvnode.shard.machine.time.TimeState;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A command that changes a shard's {@link TimeState}. As bytes it is a {@link CommandCodec#cleanUp}
 * with an operation of its own, followed by u8 kind and the fields of that kind.
 */
public sealed interface TimeCommand extends LogCommand.Stamped {

  /**
   * Takes a step in counting a gap while no majority has confirmed a date to the leader.
   *
   * @param date present only in a log from before feature level 7, where the command logs it
   * @param rowsMax of the expiry index, for that step
   */
  record LogDate(Optional<AgreedDate> date, int rowsMax) implements TimeCommand {}

  /**
   * Logs the date, and takes a step in counting a gap. From the first one on, the shard keeps a
   * {@link DateHistory} (safety rule A16).
   */
  record LogDateWithHistory(AgreedDate date, int rowsMax) implements TimeCommand {}

  /** What an administrator has decided for the gaps that don't count by themselves. */
  enum Decision implements TimeCommand {
    COUNT,
    DISMISS
  }

  default byte[] encode() {
    WireBuffer out = new WireBuffer().raw(CommandCodec.timeHeader());
    switch (this) {
      case LogDate(Optional<AgreedDate> date, int rowsMax) -> {
        out.u8(date.isPresent() ? 1 : 2);
        date.ifPresent(agreed -> agreed.encode(out));
        out.u32(rowsMax);
      }
      case LogDateWithHistory(AgreedDate date, int rowsMax) -> {
        date.encode(out.u8(5));
        out.u32(rowsMax);
      }
      case Decision.COUNT -> out.u8(3);
      case Decision.DISMISS -> out.u8(4);
    }
    return out.done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such command. */
  static TimeCommand decode(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "a command",
        CommandCodec.VERSION,
        in -> read(in.position(CommandCodec.EXPIRE_BYTES)));
  }

  private static TimeCommand read(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case 1 -> new LogDate(Optional.of(AgreedDate.decode(in)), in.getInt());
      case 2 -> new LogDate(Optional.empty(), in.getInt());
      case 3 -> Decision.COUNT;
      case 4 -> Decision.DISMISS;
      case 5 -> new LogDateWithHistory(AgreedDate.decode(in), in.getInt());
      default ->
          throw new IllegalArgumentException("time command " + kind + ": from a newer version");
    };
  }
}
