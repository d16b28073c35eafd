package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.format.AttemptCodec;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The reply to a {@link CutRequest}. As bytes, little-endian: u8 format, u8 kind, then its fields.
 */
public sealed interface CutReply {

  /** The node leads the shard, or has renewed or released the cut. */
  record Done() implements CutReply {}

  /**
   * @param leader the node that leads the shard, if this one knows it
   */
  record NotLeader(OptionalLong leader) implements CutReply {}

  /**
   * The leader holds its writes and has a view.
   *
   * @param frozen whether the shard is the donor of a merge
   * @param openAttempts that have prepared writes in the view
   */
  record Held(CutShard shard, boolean frozen, List<AttemptId> openAttempts) implements CutReply {}

  record Confirmed(long heldNanos) implements CutReply {}

  /** The tickets of attempts that are decided. */
  record Decisions(Map<AttemptId, Tickets> tickets) implements CutReply {
    WireBuffer write(WireBuffer out) {
      out.u32(tickets.size());
      tickets.forEach(
          (attempt, some) -> StepCodec.tickets(some, AttemptCodec.attempt(attempt, out)));
      return out;
    }

    static Decisions read(ByteBuffer in) {
      Map<AttemptId, Tickets> tickets = new TreeMap<>();
      WireBuffer.list(in, each -> Map.entry(AttemptCodec.attempt(each), StepCodec.tickets(each)))
          .forEach(entry -> tickets.put(entry.getKey(), entry.getValue()));
      return new Decisions(tickets);
    }
  }

  /**
   * @param encoded a {@link RowPage}, a page of locks, or the answer to a scan
   */
  record Page(byte[] encoded) implements CutReply {}

  /** The node keeps views of the shard for other cuts, or rests after a snapshot. */
  record InUse() implements CutReply {}

  /** The node has no such view, or the page is out of turn. */
  record Gone() implements CutReply {}

  /** The history in the view lacks changes after the positions of the request. */
  record HistoryGone() implements CutReply {}

  /** The request was not carried out, or got no reply; it may be sent again. */
  record Failed(String why) implements CutReply {}

  byte FORMAT = 1;

  default byte[] encode() {
    var out = new WireBuffer().u8(FORMAT);
    return (switch (this) {
          case Done _ -> out.u8(1);
          case NotLeader(OptionalLong leader) -> out.u8(2).optional(leader);
          case Held held when held.shard().wallAheadMillis() != 0 ->
              AttemptCodec.attempts(
                  held.openAttempts(), write(held, out.u8(11).u64(held.shard().wallAheadMillis())));
          case Held held when held.openAttempts().isEmpty() -> write(held, out.u8(3));
          case Held held -> AttemptCodec.attempts(held.openAttempts(), write(held, out.u8(9)));
          case Decisions decisions -> decisions.write(out.u8(10));
          case Confirmed(long heldNanos) -> out.u8(4).u64(heldNanos);
          case Page(byte[] encoded) -> out.u8(5).bytes(encoded);
          case InUse _ -> out.u8(6);
          case Gone _ -> out.u8(7);
          case Failed(String why) -> out.u8(8).text(why);
          case HistoryGone _ -> out.u8(12);
        })
        .done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no reply. */
  static CutReply decode(byte[] bytes) {
    return WireBuffer.read(bytes, "a cut reply", FORMAT, CutReply::read);
  }

  private static CutReply read(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case 1 -> new Done();
      case 2 -> new NotLeader(WireBuffer.optional(in));
      case 3 -> new Held(readShard(in), WireBuffer.flag(in), List.of());

      case 4 -> new Confirmed(in.getLong());
      case 5 -> new Page(WireBuffer.bytes(in));
      case 6 -> new InUse();
      case 7 -> new Gone();
      case 8 -> new Failed(WireBuffer.text(in));
      case 9 -> new Held(readShard(in), WireBuffer.flag(in), AttemptCodec.attempts(in));
      case 10 -> Decisions.read(in);
      case 11 -> {
        long wallAheadMillis = in.getLong();
        yield new Held(
            readShard(in).withWallAhead(wallAheadMillis),
            WireBuffer.flag(in),
            AttemptCodec.attempts(in));
      }
      case 12 -> new HistoryGone();
      default -> throw new IllegalArgumentException("cut reply " + kind + ": from a newer version");
    };
  }

  private static WireBuffer write(Held held, WireBuffer out) {
    CutShard shard = held.shard();
    out.text(shard.id())
        .text(shard.node())
        .hashes(shard.range())
        .u64(shard.term())
        .u64(shard.index());
    return out.u64(shard.version()).u64(shard.stampMillis()).u8(held.frozen() ? 1 : 0);
  }

  private static CutShard readShard(ByteBuffer in) {
    return new CutShard(
        WireBuffer.text(in),
        WireBuffer.text(in),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        0);
  }
}
