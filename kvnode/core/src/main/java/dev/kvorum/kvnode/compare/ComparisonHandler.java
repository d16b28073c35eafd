package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.compare.ComparisonRequest.Propose;
import dev.kvorum.kvnode.compare.ComparisonRequest.ReadPage;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.ReadHost;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Answers {@link ComparisonRequest}s from this node's replicas. */
public final class ComparisonHandler implements RequestHandler {
  private static final System.Logger LOG = System.getLogger(ComparisonHandler.class.getName());

  /** For the commit of the entry, and for a turn to read. */
  private static final long WAIT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final ComparisonReply NO_LEADER =
      new ComparisonReply.NotLeader(OptionalLong.empty());

  private final ReadHost host;
  private final ComparisonView view;

  public ComparisonHandler(ReadHost host, ComparisonView view) {
    this.host = host;
    this.view = view;
  }

  @Override
  public void handle(long node, byte[] payload, Reply reply) {
    answer(ComparisonRequest.decode(payload), answer -> reply.send(answer.encode()));
  }

  /** Never blocks. */
  void answer(ComparisonRequest request, Consumer<ComparisonReply> reply) {
    switch (request) {
      case Propose(long shard) -> propose(shard, reply);
      case ReadPage page -> host.threads().execute(() -> reply.accept(read(page)));
    }
  }

  private void propose(long shard, Consumer<ComparisonReply> reply) {
    var write =
        PendingWrite.of(
            new ShardCommand.Compare(),
            host.clock().nanos() + WAIT_NANOS,
            end -> reply.accept(replyTo(end)));
    Optional<RaftReplica> replica = host.local().replicaOfShard(shard);
    if (replica.isEmpty() || !replica.get().offer(write)) {
      reply.accept(NO_LEADER);
    }
  }

  private static ComparisonReply replyTo(WriteResult end) {
    if (end instanceof WriteResult.Ended(Outcome.Replaced(long index))) {
      return new ComparisonReply.Proposed(index);
    }
    return end instanceof WriteResult.NotLeader(OptionalLong leader)
        ? new ComparisonReply.NotLeader(leader)
        : NO_LEADER;
  }

  private ComparisonReply read(ReadPage request) {
    // Before the look at the view: a replica publishes an index only after it has taken the view.
    boolean isBehind =
        host.local()
            .replica(request.replica())
            .filter(replica -> replica.status().applied() < request.index())
            .isPresent();
    return host.readLimit()
        .read(
            () ->
                view.read(request.replica(), request.index(), found -> read(found, request))
                    .orElse(isBehind ? new ComparisonReply.NotYet() : new ComparisonReply.Gone()),
            WAIT_NANOS)
        .orElseGet(ComparisonReply.NotYet::new);
  }

  private ComparisonReply read(View found, ReadPage request) {
    try {
      return new ComparedPage(found, request).read(host.clock());
    } catch (EngineException | IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "replica " + request.replica() + ": a comparison can't read it",
          e);
      // The node reports a damaged engine itself.
      return e instanceof EngineException
          ? new ComparisonReply.Failed()
          : new ComparisonReply.Unreadable();
    }
  }
}
