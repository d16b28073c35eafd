package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.ForwardedWrites;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Makes this node the writer of plain writes to shards of which it has no replica, so that it can
 * repeat them when a leader doesn't answer. Where it has a replica, {@link ForwardedWrites} does
 * that at less cost. Any thread.
 */
final class NodeWriters {
  /** Further writes to the shard go without a writer. */
  private static final int WRITERS_OF_SHARD = 256;

  private final ClusterMap map;
  private final ReplicaSelector replicas;
  private final long runId;
  private final AtomicLong lastSequence = new AtomicLong();

  /**
   * By shard, its writers with an open request. The lowest free one is taken, so a shard has only
   * as many records as it had writes at once.
   */
  private final Map<Long, BitSet> busy = new HashMap<>();

  /**
   * @param runId differs for each start of each node
   */
  NodeWriters(ClusterMap map, ReplicaSelector replicas, long runId) {
    this.map = map;
    this.replicas = replicas;
    this.runId = runId;
  }

  /** Sends a write or a transaction; without a writer if the shard has no room for its record. */
  Outcome.OfWrite write(String keyspace, Command command, Function<Command, Outcome.OfWrite> send) {
    return withWriter(keyspace, command, request -> send.apply(with(request, command)))
        .filter(outcome -> !lacksRoom(outcome))
        .orElseGet(() -> send.apply(command));
  }

  /** The same for the writes of a group, each of which may be refused for itself. */
  List<Outcome.OfWrite> writeGroup(
      String keyspace, WriteGroup group, Function<WriteGroup, List<Outcome.OfWrite>> send) {
    return withWriter(keyspace, group, request -> send.apply(with(request, group)))
        .map(outcomes -> sendRefused(group.writes(), outcomes, send))
        .orElseGet(() -> send.apply(group));
  }

  boolean isOwn(Command command) {
    return command.requestId().orElse(null) instanceof WriterRequest request
        && request.writer().high() == runId;
  }

  /** A shard is also busy while requests hold the memory that a record needs. */
  private static boolean lacksRoom(Outcome.OfWrite outcome) {
    return outcome instanceof Outcome.IdempotencyTableFull || outcome instanceof Outcome.Busy;
  }

  private static List<Outcome.OfWrite> sendRefused(
      List<Command.Write> writes,
      List<Outcome.OfWrite> outcomes,
      Function<WriteGroup, List<Outcome.OfWrite>> send) {
    List<Command.Write> refused =
        IntStream.range(0, writes.size())
            .filter(i -> lacksRoom(outcomes.get(i)))
            .mapToObj(writes::get)
            .toList();
    if (refused.isEmpty()) {
      return outcomes;
    }
    Iterator<Outcome.OfWrite> again = send.apply(new WriteGroup(refused)).iterator();
    return outcomes.stream().map(each -> lacksRoom(each) ? again.next() : each).toList();
  }

  /** Empty if the command gets no writer, and was not sent. */
  private <T> Optional<T> withWriter(
      String keyspace, Command command, Function<WriterRequest, T> send) {
    if (command.requestId().isPresent()) {
      return Optional.empty();
    }
    return map.locate(keyspace, command.hash())
        .filter(shard -> replicas.placedHere(shard).isEmpty() && fitsWriter(command))
        .flatMap(shard -> withWriter(shard.id(), send));
  }

  private <T> Optional<T> withWriter(long shard, Function<WriterRequest, T> send) {
    int writer = borrow(shard);
    try {
      if (writer >= WRITERS_OF_SHARD) {
        return Optional.empty();
      }
      var id = new WriterId(runId, shard * WRITERS_OF_SHARD + writer);
      return Optional.of(send.apply(new WriterRequest(id, lastSequence.incrementAndGet())));
    } finally {
      giveBack(shard, writer);
    }
  }

  /** Whether a repeat would get the outcomes of the first attempt. */
  private static boolean fitsWriter(Command command) {
    return switch (command) {
      case Command.Write _ -> true;
      case Transaction transaction -> !transaction.hasReads() && !transaction.isReadOnly();
      case WriteGroup(List<Command.Write> writes, _) ->
          writes.size() <= WriterRequest.WRITES_MAX
              && writes.stream().map(write -> ByteBuffer.wrap(write.key())).distinct().count()
                  == writes.size();
    };
  }

  private static Command with(WriterRequest request, Command command) {
    return switch (command) {
      case Command.Write write -> write.with(Optional.of(request));
      case Transaction transaction ->
          new Transaction(transaction.operations(), Optional.of(request));
      case WriteGroup group -> with(request, group);
    };
  }

  private static WriteGroup with(WriterRequest request, WriteGroup group) {
    return new WriteGroup(group.writes(), Optional.of(request));
  }

  private synchronized int borrow(long shard) {
    BitSet writers = busy.computeIfAbsent(shard, _ -> new BitSet());
    int writer = writers.nextClearBit(0);
    writers.set(writer);
    return writer;
  }

  private synchronized void giveBack(long shard, int writer) {
    BitSet writers = Objects.requireNonNull(busy.get(shard));
    writers.clear(writer);
    if (writers.isEmpty()) {
      busy.remove(shard);
    }
  }
}
