package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.machine.register.KeyJournal;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.ReadLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Answers for the leaderless replicas on this node. A replica answers only when all of its log is
 * applied: otherwise, after a restart, it lacks writes that it has confirmed (rule L12).
 */
public final class ReplicaService implements RequestHandler {

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** More than any request takes that only reads. */
  private static final long READ_NANOS = 2_000 * NANOS_PER_MILLI;

  /** After this time a reply leaves out the keys that are not read yet: the disk may be slow. */
  private static final long KEYS_NANOS = 100 * NANOS_PER_MILLI;

  /**
   * The parts of the node that it uses.
   *
   * @param hasRoom whether the disk takes more than deletions
   * @param threads runs each task on a virtual thread of its own
   * @param servesForwarded whether other nodes' requests for a shard may be served
   */
  public record Host(
      LocalShards local,
      Clock clock,
      BooleanSupplier hasRoom,
      ReadLimit limit,
      Executor threads,
      LongPredicate servesForwarded) {}

  private final Host host;
  private final VersionClock versions;

  public ReplicaService(Host host, VersionClock versions) {
    this.host = host;
    this.versions = versions;
  }

  @Override
  public void handle(long node, byte[] payload, Reply reply) {
    ReplicaRequest request = ReplicaRequest.decode(payload);
    if (!host.servesForwarded().test(request.shard())) {
      reply.send(ReplicaReply.unavailable().encode());
    } else if (request instanceof ReplicaRequest.Store store) {
      // Decoded in any case: a replica halts when it applies a command that it can't read.
      if (RegisterCommand.decode(store.command()) instanceof RegisterCommand.Write write) {
        write.rows().forEach(row -> versions.observe(Version.timeOf(row.value().version())));
      }
      answer(request, answer -> reply.send(answer.encode()));
    } else {
      host.threads().execute(() -> reply(request, reply));
    }
  }

  /** Replies even if the engine fails: without a reply the sender waits for its deadline. */
  private void reply(ReplicaRequest request, Reply reply) {
    try {
      answer(request, answer -> reply.send(answer.encode()));
    } catch (RuntimeException e) {
      reply.send(ReplicaReply.unavailable().encode());
      throw e;
    }
  }

  /**
   * Answers a request. One that reads is answered before this returns, on the calling thread; a
   * {@link ReplicaRequest.Store} when the write is on the disk.
   */
  void answer(ReplicaRequest request, Consumer<ReplicaReply> end) {
    Optional<RaftReplica> found =
        host.local().leaderlessReplica(request.shard()).filter(ReplicaService::isReady);
    if (found.isEmpty()) {
      end.accept(ReplicaReply.unavailable());
      return;
    }
    RaftReplica replica = found.get();
    switch (request) {
      case ReplicaRequest.Store store -> store(replica, store, end);
      case ReplicaRequest.Sweep _ -> {
        host.local().sweeps().request(replica.id());
        end.accept(new ReplicaReply.Stored());
      }
      case ReplicaRequest.GetVersions get ->
          end.accept(
              read(
                  replica,
                  reader -> reader.findFirst(get.keys(), get.bytesMax(), get.epoch(), overdue()),
                  versionsOf(replica)));
      case ReplicaRequest.GetValue get ->
          end.accept(
              read(
                  replica,
                  reader ->
                      mayAnswer(reader, get.alone())
                          ? reader.find(get.key(), get.epoch())
                          : Optional.empty(),
                  value -> withoutTime(List.of(value))));
      case ReplicaRequest.Compare compare ->
          end.accept(read(replica, reader -> page(reader, compare), page -> rows(page, compare)));
      case ReplicaRequest.ReadJournal get ->
          end.accept(
              read(
                  replica,
                  reader -> reader.journal(get.epoch()),
                  journal -> entries(journal, get)));
      case ReplicaRequest.GetValues get ->
          end.accept(
              read(
                  replica,
                  reader -> reader.findFirst(get.keys(), get.bytesMax(), get.epoch(), overdue()),
                  ReplicaService::withoutTime));
    }
  }

  private static boolean isReady(RaftReplica replica) {
    return replica.isOnlyMemberWithAllApplied();
  }

  void store(RaftReplica replica, ReplicaRequest.Store store, Consumer<ReplicaReply> end) {
    if (!store.deletes() && !host.hasRoom().getAsBoolean()) {
      end.accept(new ReplicaReply.DiskFull());
      return;
    }
    var write =
        new PendingWrite(
            store.command(),
            store.deletes() ? PendingWrite.DiskSpace.FREED : PendingWrite.DiskSpace.USED,
            host.clock().nanos() + store.remainingMillis() * NANOS_PER_MILLI,
            result -> end.accept(reply(result, new RegisterReader(replica.machine()))));
    if (!replica.offer(write)) {
      end.accept(new ReplicaReply.Busy(Limit.REPLICA_QUEUE));
    }
  }

  private static ReplicaReply reply(WriteResult result, RegisterReader reader) {
    return switch (result) {
      case WriteResult.Ended(Outcome.Replaced _) -> new ReplicaReply.Stored();
      case WriteResult.Ended(Outcome.Unknown _) -> new ReplicaReply.Unknown();
      case WriteResult.Ended(Outcome.MemoryFull _) -> new ReplicaReply.MemoryFull();
      case WriteResult.Ended(Outcome.Busy(Limit limit)) -> new ReplicaReply.Busy(limit);
      // The write has waited for the replica until its deadline, or until the replica has ended.
      case WriteResult.Ended _ -> new ReplicaReply.Busy(Limit.REPLICA_QUEUE);
      case WriteResult.KeyNotInShard _ -> new ReplicaReply.InEpoch(reader.epoch());
      case WriteResult.NotLeader _ -> ReplicaReply.unavailable();
    };
  }

  private BooleanSupplier overdue() {
    long began = host.clock().nanos();
    return () -> host.clock().nanos() - began >= KEYS_NANOS;
  }

  private static RegisterValue withoutValue(RegisterValue found) {
    return new RegisterValue(found.version(), Optional.empty());
  }

  /** Only writes need the time. */
  private static ReplicaReply withoutTime(List<RegisterValue> values) {
    return new ReplicaReply.Found(0, values);
  }

  /** The time is above all writes that the replica refuses as too old. */
  private Function<List<RegisterValue>, ReplicaReply> versionsOf(RaftReplica replica) {
    long closed = RegisterMachine.of(replica.machine()).registerState().bounds().closed();
    return values -> {
      List<RegisterValue> withoutValues = new ArrayList<>(values);
      withoutValues.replaceAll(ReplicaService::withoutValue);
      return new ReplicaReply.Found(
          Math.max(versions.time(), Version.timeOf(closed)), withoutValues);
    };
  }

  private static boolean mayAnswer(RegisterReader reader, boolean alone) {
    return !alone || reader.hasSwept();
  }

  private static Optional<RegisterPage> page(
      RegisterReader reader, ReplicaRequest.Compare compare) {
    return mayAnswer(reader, compare.alone())
        ? reader.page(
            compare.range(),
            compare.direction(),
            compare.rowsMax(),
            compare.bytesMax(),
            compare.epoch())
        : Optional.empty();
  }

  private static ReplicaReply rows(RegisterPage page, ReplicaRequest.Compare compare) {
    return Arrays.equals(page.digest(), compare.digest())
        ? new ReplicaReply.Same()
        : new ReplicaReply.Rows(page);
  }

  private static ReplicaReply entries(KeyJournal journal, ReplicaRequest.ReadJournal get) {
    return journal
        .after(get.after())
        .<ReplicaReply>map(ReplicaReply.Entries::new)
        .orElseGet(() -> new ReplicaReply.Gap(journal.state().end()));
  }

  private <T> ReplicaReply read(
      RaftReplica replica,
      Function<RegisterReader, Optional<T>> read,
      Function<T, ReplicaReply> reply) {
    var reader = new RegisterReader(replica.machine());
    try {
      return host.limit()
          .read(() -> read.apply(reader), READ_NANOS)
          .map(found -> found.map(reply).orElseGet(() -> new ReplicaReply.InEpoch(reader.epoch())))
          .orElseGet(() -> new ReplicaReply.Busy(Limit.ENGINE_READS));
    } catch (EngineException e) {
      if (e.isDamage() || (e.reason() == EngineException.Reason.CLOSED && replica.hasEnded())) {
        return ReplicaReply.unavailable();
      }
      throw e;
    }
  }
}
