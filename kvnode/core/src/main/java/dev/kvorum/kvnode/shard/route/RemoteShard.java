package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.ForwardedWrites;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/** A shard whose requests go to a replica on another node. */
final class RemoteShard implements Shard {

  /** The other node ends a request by its deadline; the answer gets this much longer to arrive. */
  private static final long GRACE_NANOS = 100_000_000;

  /** A leader that is still followed so long after a write was lost may never have got it. */
  private static final long ELECTION_WAIT_NANOS = 1_000_000_000;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final long shard;
  private final long node;
  private final Peers peers;
  private final DeadlineWatch watch;
  private final Clock clock;
  private final BooleanSupplier isGivenUp;

  RemoteShard(long shard, long node, Peers peers, DeadlineWatch watch, Clock clock) {
    this(shard, node, peers, watch, clock, DeadlineWatch.NEVER);
  }

  private RemoteShard(
      long shard,
      long node,
      Peers peers,
      DeadlineWatch watch,
      Clock clock,
      BooleanSupplier isGivenUp) {
    this.isGivenUp = isGivenUp;
    this.shard = shard;
    this.node = node;
    this.peers = peers;
    this.watch = watch;
    this.clock = clock;
  }

  /** The same shard, whose requests end without an answer as soon as a condition holds. */
  RemoteShard until(BooleanSupplier condition) {
    return new RemoteShard(shard, node, peers, watch, clock, condition);
  }

  long node() {
    return node;
  }

  @Override
  public WriteResult write(
      byte[] command, PendingWrite.DiskSpace diskSpace, LockPatience patience, long deadlineNanos) {
    return resultOf(
        sendRequest(
            new ForwardedRequest.Write(
                shard, remaining(deadlineNanos), diskSpace, patience, command),
            deadlineNanos));
  }

  @Override
  public void beginWrite(
      byte[] command,
      PendingWrite.DiskSpace diskSpace,
      LockPatience patience,
      long deadlineNanos,
      Optional<RequestTrace> trace,
      Consumer<WriteResult> end) {
    byte[] payload =
        RequestCodec.encode(
            new ForwardedRequest.Write(
                shard, remaining(deadlineNanos), diskSpace, patience, command));
    Optional<TracedForward> traced = TracedForward.begin(trace, node);
    watch.request(
        peers,
        node,
        traced.isPresent() ? TraceCodec.wrap(payload) : payload,
        deadlineNanos + GRACE_NANOS,
        isGivenUp,
        response ->
            end.accept(resultOf(traced.isPresent() ? traced.get().end(response) : response)));
  }

  private static WriteResult resultOf(PeerResponse peerResponse) {
    return switch (peerResponse) {
      case PeerResponse.Replied(byte[] reply) ->
          tryDecode(reply, ReplyCodec::writeEnd)
              .orElseGet(() -> new WriteResult.Ended(new Outcome.Unknown()));
      case PeerResponse.Busy _ -> new WriteResult.Ended(new Outcome.Busy(Limit.PEER_QUEUE));
      case PeerResponse.NotTaken _ -> new WriteResult.NotLeader(OptionalLong.empty());
      case PeerResponse.Lost _ -> new WriteResult.Ended(new Outcome.Unknown());
    };
  }

  /**
   * Sends a write for which the log of a follower here answers if the leader doesn't.
   *
   * @param follower its term is the only one in which the write is valid
   */
  WriteResult write(
      Command command, RaftReplica follower, LockPatience patience, long deadlineNanos) {
    try (ForwardedWrites.Write write = follower.forwarded().begin(follower.status())) {
      WriteResult answer =
          until(
                  () ->
                      isGivenUp.getAsBoolean()
                          || (write.isTermOver() && write.result().isPresent()))
              .write(
                  CommandCodec.encode(command, write.id()),
                  PendingWrite.DiskSpace.of(command),
                  patience,
                  deadlineNanos);
      if (!(answer instanceof WriteResult.Ended(Outcome.Unknown _))) {
        return answer;
      }
      long lostNanos = clock.nanos();
      BooleanSupplier leaderStays =
          () ->
              clock.nanos() - lostNanos > ELECTION_WAIT_NANOS
                  && follower.leader() != HardState.NOBODY
                  && follower.status().term() == write.id().term();
      watch.await(
          () ->
              write.isTermOver()
                  || write.result().isPresent()
                  || follower.hasEnded()
                  || isGivenUp.getAsBoolean()
                  || leaderStays.getAsBoolean(),
          deadlineNanos);
      return write.result().orElse(answer);
    }
  }

  @Override
  public ShardRead read(byte[] key, Consistency consistency, long deadlineNanos) {
    long askedAt = clock.nanos();
    ShardRead read =
        ask(
            new ForwardedRequest.Read(shard, remaining(deadlineNanos), consistency, key),
            ReplyCodec::read,
            ShardRead.Answered::new,
            deadlineNanos);
    return withAddedAge(read, clock.nanosSince(askedAt));
  }

  /**
   * Adds the time that the request took to the age of a stale result: the other node can't know how
   * long its answer is on the way.
   */
  private static ShardRead withAddedAge(ShardRead read, long nanos) {
    return switch (read) {
      case ShardRead.Answered(
              Outcome.Found(byte[] value, long version, var ttl, var deadline, OptionalLong age))
          when age.isPresent() ->
          new ShardRead.Answered(
              new Outcome.Found(
                  value, version, ttl, deadline, OptionalLong.of(age.getAsLong() + nanos)));
      case ShardRead.Answered(Outcome.Missing(OptionalLong age)) when age.isPresent() ->
          new ShardRead.Answered(new Outcome.Missing(OptionalLong.of(age.getAsLong() + nanos)));
      case ShardRead.Answered _, ShardRead.KeyNotInShard _ -> read;
    };
  }

  @Override
  public List<Outcome.OfRead> readGroup(ReadGroup group, long deadlineNanos) {
    return ask(
        new ForwardedRequest.Reads(shard, remaining(deadlineNanos), group),
        ReplyCodec::reads,
        List::of,
        deadlineNanos);
  }

  /**
   * @param shards this one, and others on its node
   * @param reserve gets the heap of the answer as it arrives; if it refuses, the scan is busy
   */
  ShardScan scan(List<Long> shards, ScanRequest request, IntPredicate reserve, long deadlineNanos) {
    PeerResponse response =
        exchange(
            RequestCodec.encode(
                new ForwardedRequest.Scan(shards, remaining(deadlineNanos), request)),
            deadlineNanos,
            arrived ->
                arrived instanceof PeerResponse.Replied(byte[] reply)
                        && !reserve.test(2 * reply.length)
                    ? new PeerResponse.Busy()
                    : arrived);
    return decode(response, ReplyCodec::scan, ShardScan.Refused::new);
  }

  @Override
  public ShardRead find(RecordLookup lookup, long deadlineNanos) {
    return ask(
        new ForwardedRequest.FindRecord(shard, remaining(deadlineNanos), lookup),
        ReplyCodec::read,
        ShardRead.Answered::new,
        deadlineNanos);
  }

  @Override
  public ShardChanges changes(ChangesRequest request, long deadlineNanos) {
    return ask(
        new ForwardedRequest.Changes(shard, remaining(deadlineNanos), request),
        ReplyCodec::changes,
        ShardChanges::refused,
        deadlineNanos);
  }

  @Override
  public void send(LineRequest request, long deadlineNanos, Consumer<LineReply> end) {
    watch.request(
        peers,
        node,
        RequestCodec.encode(new ForwardedRequest.Line(shard, remaining(deadlineNanos), request)),
        deadlineNanos,
        isGivenUp,
        response -> end.accept(decode(response, LineCodec::reply, RemoteShard::notServed)));
  }

  private static LineReply notServed(Outcome.Refusal why) {
    return why instanceof Outcome.NoLeader
        ? LineReply.LOST
        : new LineReply.NotServed(new WriteResult.Ended(why));
  }

  /** Sends a request that changes nothing: without an answer another replica may be asked. */
  private <T> T ask(
      ForwardedRequest request,
      Function<byte[], T> codec,
      Function<Outcome.Refusal, T> refused,
      long deadlineNanos) {
    return decode(sendRequest(request, deadlineNanos), codec, refused);
  }

  private static <T> T decode(
      PeerResponse response, Function<byte[], T> codec, Function<Outcome.Refusal, T> refused) {
    return switch (response) {
      case PeerResponse.Replied(byte[] reply) ->
          tryDecode(reply, codec).orElseGet(() -> refused.apply(new Outcome.NoLeader()));
      case PeerResponse.Busy _ -> refused.apply(new Outcome.Busy(Limit.PEER_QUEUE));
      case PeerResponse.NotTaken _, PeerResponse.Lost _ -> refused.apply(new Outcome.NoLeader());
    };
  }

  /** Whether the shard's leader sees a caught-up majority without a node. */
  NodeControl.SafeToStop stopCheck(long stopping, long deadlineNanos) {
    PeerResponse peerResponse =
        sendRequest(
            new ForwardedRequest.StopCheck(shard, remaining(deadlineNanos), stopping),
            deadlineNanos);
    return switch (peerResponse) {
      case PeerResponse.Replied(byte[] reply) ->
          tryDecode(reply, ReplyCodec::safeToStop)
              .orElseGet(() -> StopSafetyCheck.unsafe(shard, "its leader's answer can't be read"));
      case PeerResponse.Busy _ -> StopSafetyCheck.unsafe(shard, "its leader is busy");
      case PeerResponse.NotTaken(String why) -> StopSafetyCheck.unsafe(shard, why);
      case PeerResponse.Lost(String why) -> StopSafetyCheck.unsafe(shard, why);
    };
  }

  void transfer(long to, long deadlineNanos) {
    sendRequest(new ForwardedRequest.Transfer(shard, remaining(deadlineNanos), to), deadlineNanos);
  }

  private int remaining(long deadlineNanos) {
    return Math.clamp((deadlineNanos - clock.nanos()) / NANOS_PER_MILLI, 1, Integer.MAX_VALUE);
  }

  /** Empty if this version can't decode the answer. */
  private static <T> Optional<T> tryDecode(byte[] reply, Function<byte[], T> codec) {
    try {
      return Optional.of(codec.apply(reply));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private PeerResponse sendRequest(ForwardedRequest request, long deadlineNanos) {
    byte[] payload = RequestCodec.encode(request);
    Optional<TracedForward> traced =
        hasStages(request) ? TracedForward.begin(RequestTrace.current(), node) : Optional.empty();
    return traced.isPresent()
        ? traced.get().end(exchange(TraceCodec.wrap(payload), deadlineNanos))
        : exchange(payload, deadlineNanos);
  }

  private static boolean hasStages(ForwardedRequest request) {
    return request instanceof ForwardedRequest.Write || request instanceof ForwardedRequest.Read;
  }

  private PeerResponse exchange(byte[] payload, long deadlineNanos) {
    return exchange(payload, deadlineNanos, UnaryOperator.identity());
  }

  private PeerResponse exchange(
      byte[] payload, long deadlineNanos, UnaryOperator<PeerResponse> onArrival) {
    return watch.await(peers, node, payload, deadlineNanos + GRACE_NANOS, isGivenUp, onArrival);
  }
}
