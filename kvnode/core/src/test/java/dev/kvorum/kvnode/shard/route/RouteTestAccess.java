package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Lets the simulation's checks read an engine, as {@link LocalShard} does. */
public final class RouteTestAccess {

  private RouteTestAccess() {}

  /** Empty if the replica was removed from its node meanwhile. */
  private static <T> Optional<T> look(RaftReplica replica, Function<EngineReader, T> how) {
    try {
      return Optional.of(how.apply(new EngineReader(replica.machine(), replica::stampMillis)));
    } catch (EngineException e) {
      if (replica.hasEnded()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Whether a pair in a replica's engine belongs to its shard: false for what was split off. */
  public static boolean isOwn(RaftReplica replica, KeyValue pair) {
    return replica
        .machine()
        .shardState()
        .map(state -> RowKind.belongsTo(state.range(), pair.key()))
        .orElse(true);
  }

  /** Empty if the key belongs to another shard, by the entries that this replica has applied. */
  public static Optional<Outcome.OfRead> find(RaftReplica replica, byte[] key) {
    ShardRead read =
        look(replica, reader -> reader.find(key, EngineReader.NO_LOCKS, OptionalLong::empty))
            .orElseGet(ShardRead.KeyNotInShard::new);
    return switch (read) {
      case ShardRead.Answered(Outcome.OfRead outcome) -> Optional.of(outcome);
      case ShardRead.KeyNotInShard _ -> Optional.empty();
    };
  }

  /** How long its sender waits, if the request is a forwarded write. */
  public static OptionalLong millisOfWrite(byte[] request) {
    byte[] plain = TraceCodec.isTracedRequest(request) ? TraceCodec.unwrap(request) : request;
    return plain[0] == 1 && plain[1] == 1
        ? OptionalLong.of(RequestCodec.decode(plain).remainingMillis())
        : OptionalLong.empty();
  }

  /** The step, if the request is a forwarded write with one. */
  public static Optional<TransactionStep> stepOf(byte[] request) {
    byte[] plain = TraceCodec.isTracedRequest(request) ? TraceCodec.unwrap(request) : request;
    return millisOfWrite(plain).isPresent()
            && RequestCodec.decode(plain) instanceof ForwardedRequest.Write write
            && StepCodec.isStep(write.command())
        ? Optional.of(StepCodec.decode(write.command()))
        : Optional.empty();
  }

  /** As the status of a node shows it for a leaderless replica. */
  public static boolean isCurrent(LocalShards local, RaftReplica replica) {
    return local.sweeps().isCurrent(replica);
  }

  public static OptionalLong millisSinceSweep(LocalShards local, RaftReplica replica) {
    return local.sweeps().millisSinceSweep(replica.id());
  }

  /** The answer of a node that has too much to do, if the request is a forwarded write. */
  public static Optional<byte[]> busyAnswerTo(byte[] request) {
    boolean isWrite = millisOfWrite(request).isPresent();
    return isWrite
        ? Optional.of(ReplyCodec.encode(new Outcome.Busy(Limit.UNKNOWN)))
        : Optional.empty();
  }

  public static boolean isScan(byte[] request) {
    return request.length > 1
        && request[0] == 1
        && (request[1] == 3 || request[1] == 7 || request[1] == 10);
  }

  /** A place in no line, whose waiter waits until its time is over. */
  public static LinePlace placeThatIsNeverCalled(Awaited awaited) {
    return new NodeWaiters(1, Clock.SYSTEM, Runnable::run).newPlace(awaited);
  }
}
