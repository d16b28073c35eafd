package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Changes;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.FindRecord;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Line;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Read;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Reads;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Scan;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.StopCheck;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Transfer;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Write;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Serves requests that other nodes forward, from the replicas on this node; it never forwards them
 * again.
 */
public final class ForwardHandler implements RequestHandler {

  private static final System.Logger LOG = System.getLogger(ForwardHandler.class.getName());

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** For a write whose long reply can't be sent. */
  private static final byte[] UNKNOWN = ReplyCodec.encode(new Outcome.Unknown());

  private final LocalShards local;
  private final ClusterMap map;
  private final Set<Long> reachable;
  private final LongPredicate isServed;
  private final Clock clock;
  private final Executor threads;

  /**
   * @param threads runs each task on a virtual thread of its own
   * @param reachable a live view of the nodes that this one has a connection to
   * @param isServed by shard; see {@link ReturnCheck#admitsForwarded}
   */
  public ForwardHandler(
      LocalShards local,
      ClusterMap map,
      Set<Long> reachable,
      LongPredicate isServed,
      Clock clock,
      Executor threads) {
    this.local = local;
    this.map = map;
    this.reachable = reachable;
    this.isServed = isServed;
    this.clock = clock;
    this.threads = threads;
  }

  @Override
  public void handle(long node, byte[] payload, Reply reply) {
    if (TraceCodec.isTracedRequest(payload)) {
      var trace = new RequestTrace(clock);
      var withStages = new ReplyWithStages(reply, trace, clock, clock.nanos());
      trace.run(() -> serve(node, RequestCodec.decode(TraceCodec.unwrap(payload)), withStages));
    } else {
      serve(node, RequestCodec.decode(payload), reply);
    }
  }

  private void serve(long node, ForwardedRequest request, Reply reply) {
    long deadline = clock.nanos() + request.remainingMillis() * NANOS_PER_MILLI;
    Optional<LocalShard> found = local.shard(request.shard());
    if (found.isEmpty()
        || !isServed.test(request.shard())
        || request instanceof Write && local.returningPeers().refusesWritesOf(node)) {
      reply.send(notServedHere(request));
      return;
    }
    LocalShard shard = found.get();
    switch (request) {
      case Write write -> write(shard, write, deadline, reply);
      case Read read ->
          replyFromThread(
              request,
              reply,
              () -> ReplyCodec.encode(shard.read(read.key(), read.consistency(), deadline)));
      case FindRecord find ->
          replyFromThread(
              request, reply, () -> ReplyCodec.encode(shard.find(find.lookup(), deadline)));
      case Reads reads ->
          replyFromThread(
              request, reply, () -> ReplyCodec.encode(shard.readGroup(reads.group(), deadline)));
      case Scan scan -> replyFromThread(request, reply, () -> scan(scan, deadline));
      case Changes changes ->
          replyFromThread(
              request, reply, () -> ReplyCodec.encode(shard.changes(changes.request(), deadline)));
      case Line line ->
          shard.send(line.request(), deadline, end -> reply.send(LineCodec.encode(end)));
      case StopCheck check ->
          replyFromThread(
              request,
              reply,
              () -> ReplyCodec.encode(shard.stopCheck(check.node(), map, reachable, deadline)));
      case Transfer transfer -> {
        shard.transferTo(transfer.node(), map);
        reply.send(ReplyCodec.encode(new Outcome.Replaced(0)));
      }
    }
  }

  /** Without memory for all rows the page is shorter: the sender may hold some while it waits. */
  private byte[] scan(Scan scan, long deadline) {
    List<LocalShard> shards =
        scan.shards().stream().flatMap(id -> local.shard(id).stream()).toList();
    if (shards.size() < scan.shards().size()) {
      return notServedHere(scan);
    }
    String keyspace = map.shard(scan.shard()).map(ShardDescriptor::keyspace).orElse("");
    try (var memory = local.scanMemory().open(keyspace)) {
      ShardScan page =
          Requester.binding(() -> Requester.NODE.in(keyspace))
              .call(
                  () ->
                      new LocalScan(local, threads, shards, scan.request().consistency(), deadline)
                          .read(scan.request(), memory));
      boolean lacksMemory = page instanceof ShardScan.Refused(Outcome.Busy _) && memory.isShort();
      return lacksMemory || page instanceof ShardScan.Unavailable && shards.size() == 1
          ? notServedHere(scan)
          : ReplyCodec.encode(page);
    }
  }

  /**
   * A write needs no thread of its own: the replica sends the reply when the write ends. A command
   * that the state machine can't decode is refused here. Otherwise it gets into the log, and every
   * replica that applies it halts. A command above the feature level that this node knows of is
   * refused too: a follower of the release before would halt at it.
   */
  private void write(LocalShard shard, Write write, long deadline, Reply reply) {
    try {
      if (!map.allows(shard.replica().machine().featureLevel(write.command()))) {
        reply.send(notServedHere(write));
        return;
      }
    } catch (IllegalArgumentException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "shard %d: a forwarded write is refused: %s"
              .formatted(shard.replica().shard(), e.getMessage()));
      reply.send(ReplyCodec.encode(new Outcome.FeatureNotEnabled()));
      return;
    }
    shard.beginWrite(
        write.command(),
        write.diskSpace(),
        write.patience(),
        deadline,
        RequestTrace.current(),
        end -> reply.send(ReplyCodec.encode(forSender(end)), UNKNOWN));
  }

  /**
   * A missing leader here, as while this node shuts down, is no final outcome: the write was not
   * made, and another node may lead already. The sender tries there.
   */
  private static WriteResult forSender(WriteResult end) {

    return end instanceof WriteResult.Ended(Outcome.NoLeader _)
        ? new WriteResult.NotLeader(OptionalLong.empty())
        : end;
  }

  /**
   * Sends a reply even if the work fails: without one the sender waits for its deadline, and the
   * request counts as in flight on its connection for ever.
   */
  private void replyFromThread(ForwardedRequest request, Reply reply, Supplier<byte[]> work) {
    Optional<RequestTrace> trace = RequestTrace.current();
    threads.execute(
        () -> {
          try {
            reply.send(trace.isPresent() ? trace.get().call(work) : work.get());
          } catch (RuntimeException e) {
            reply.send(notServedHere(request));
            if (!(e instanceof EngineException failed
                && failed.isDamage())) { // that is logged once
              throw e;
            }
          }
        });
  }

  private byte[] notServedHere(ForwardedRequest request) {
    return switch (request) {
      case Write _, Transfer _, Line _ ->
          ReplyCodec.encode(new WriteResult.NotLeader(OptionalLong.empty()));
      case Reads _ -> ReplyCodec.encode(List.of(new Outcome.NoLeader()));
      case Scan scan when scan.shards().size() > 1 -> {
        List<Long> absent = scan.shards().stream().filter(id -> local.shard(id).isEmpty()).toList();
        yield ReplyCodec.encode(
            new ShardScan.Unavailable(absent.isEmpty() ? scan.shards() : absent));
      }
      case Read _, FindRecord _, Scan _, Changes _ -> ReplyCodec.encode(new Outcome.NoLeader());
      case StopCheck check ->
          ReplyCodec.encode(StopSafetyCheck.unsafe(check.shard(), "its leader has moved"));
    };
  }
}
