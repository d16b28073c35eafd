package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.Recoveries.Source;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.entry.FillPosition;
import dev.kvorum.kvnode.shard.machine.format.AttemptCodec;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Requests between nodes by which fenced shards go on from their survivors; each gets a {@link
 * CutReply}. As bytes, little-endian: u8 kind, then its fields.
 */
public sealed interface RecoveryRequest {

  /** Asks for the {@link SurvivorReport} of a replica, whose shard needn't be fenced yet. */
  record Describe(long replica) implements RecoveryRequest {}

  /** Asks a survivor for the next {@link FillPage} of a successor. */
  record ReadPage(Source source, HashRange range, long versionsAbove, FillPosition progress)
      implements RecoveryRequest {}

  /** Asks a survivor for a {@link LockPage} of its prepared writes in a range. */
  record ReadLocks(Source source, HashRange range, String cursor) implements RecoveryRequest {}

  /** Asks a survivor which of some attempts it has decided. */
  record AskSurvivor(Source source, List<AttemptId> attempts) implements RecoveryRequest {}

  /** Asks the same of the leader of a shard that serves. */
  record AskLeader(long shard, List<AttemptId> attempts) implements RecoveryRequest {}

  /** Asks a node of a successor for its {@link FillReport}. */
  record GetProgress(long shard) implements RecoveryRequest {}

  default CutRequestSender.Call to(long node) {
    return new CutRequestSender.Call(node, new CutRequest.ForRecovery(this));
  }

  default WireBuffer write(WireBuffer out) {
    return switch (this) {
      case Describe(long replica) -> out.u8(1).u64(replica);
      case ReadPage(Source source, HashRange range, long versionsAbove, FillPosition progress) ->
          write(source, out.u8(2)).hashes(range).u64(versionsAbove).bytes(progress.encode());
      case ReadLocks(Source source, HashRange range, String cursor) ->
          write(source, out.u8(3)).hashes(range).text(cursor);
      case AskSurvivor(Source source, List<AttemptId> attempts) ->
          AttemptCodec.attempts(attempts, write(source, out.u8(4)));
      case AskLeader(long shard, List<AttemptId> attempts) ->
          AttemptCodec.attempts(attempts, out.u8(5).u64(shard));
      case GetProgress(long shard) -> out.u8(6).u64(shard);
    };
  }

  static RecoveryRequest read(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case 1 -> new Describe(in.getLong());
      case 2 ->
          new ReadPage(
              source(in),
              WireBuffer.hashes(in),
              in.getLong(),
              FillPosition.decode(WireBuffer.bytes(in)));
      case 3 -> new ReadLocks(source(in), WireBuffer.hashes(in), WireBuffer.text(in));
      case 4 -> new AskSurvivor(source(in), AttemptCodec.attempts(in));
      case 5 -> new AskLeader(in.getLong(), AttemptCodec.attempts(in));
      case 6 -> new GetProgress(in.getLong());
      default ->
          throw new IllegalArgumentException("recovery request " + kind + ": from a newer version");
    };
  }

  private static WireBuffer write(Source source, WireBuffer out) {
    return out.u64(source.shard()).u64(source.replica()).u64(source.index());
  }

  private static Source source(ByteBuffer in) {
    return new Source(in.getLong(), in.getLong(), in.getLong());
  }
}
