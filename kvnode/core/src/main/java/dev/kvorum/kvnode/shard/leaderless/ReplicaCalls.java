package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Sends requests to the replicas of leaderless shards, here and on other nodes. */
public final class ReplicaCalls {

  /** After this time without enough answers, all replicas are asked. */
  private static final long HURRY_NANOS = Duration.ofMillis(20).toNanos();

  private final NodeContext node;
  private final DeadlineWatch watch;
  private final ReplicaService here;
  private final MissedWrites missedWrites = new MissedWrites();

  ReplicaCalls(NodeContext node, DeadlineWatch watch, ReplicaService here) {
    this.node = node;
    this.watch = watch;
    this.here = here;
  }

  /**
   * Asks until enough replicas have answered, none is left, or the deadline has passed. Blocks the
   * thread.
   *
   * @param request for each node
   * @return the replies that don't count as answers
   */
  List<ReplicaReply> ask(
      Round<ReplicaReply> round, LongFunction<ReplicaRequest> request, long deadlineNanos) {
    return await(round, round.begin(), request, deadlineNanos);
  }

  /** As {@link #ask}, but asks all replicas at once. */
  List<ReplicaReply> askAll(
      Round<ReplicaReply> round, LongFunction<ReplicaRequest> request, long deadlineNanos) {
    return await(round, round.hedge(), request, deadlineNanos);
  }

  private List<ReplicaReply> await(
      Round<ReplicaReply> round,
      List<Long> first,
      LongFunction<ReplicaRequest> request,
      long deadlineNanos) {
    Optional<RequestTrace> trace = RequestTrace.current();
    long began = trace.isPresent() ? node.clock().nanos() : 0;
    List<ReplicaReply> failures = new Call(round, deadlineNanos).await(first, request);
    if (trace.isPresent() && !first.isEmpty()) {
      new TracedRound(round, request.apply(first.getFirst()), node.map()).addTo(trace.get(), began);
    }
    return failures;
  }

  /** Asks the replica here; see {@link ReplicaService#answer}. */
  void answerHere(ReplicaRequest request, Consumer<ReplicaReply> end) {
    here.answer(request, end);
  }

  /** Sends a request to nodes, and waits for no answer. */
  void tell(List<Long> nodes, ReplicaRequest request, long deadlineNanos) {
    for (long each : nodes) {
      send(each, request, deadlineNanos, _ -> {});
    }
  }

  MissedWrites missedWrites() {
    return missedWrites;
  }

  void send(long to, ReplicaRequest request, long deadlineNanos, Consumer<ReplicaReply> end) {
    // The callback must not keep the request: it may outlive the client's reservation of memory.
    long shard = request.shard();
    boolean isWrite =
        request instanceof ReplicaRequest.Store || request instanceof ReplicaRequest.Sweep;
    Consumer<ReplicaReply> noting =
        reply -> {
          if (isFailure(reply) && isWrite) {
            missedWrites.add(shard, to);
          }
          end.accept(reply);
        };
    if (to == node.self()) {
      here.answer(request, noting);
    } else {
      watch.request(
          node.peers(),
          to,
          request.encode(),
          deadlineNanos,
          response -> noting.accept(reply(response)));
    }
  }

  private record Arrived(long node, ReplicaReply reply) {}

  /** One round, on the thread that waits for it. */
  private final class Call {

    private final Round<ReplicaReply> round;

    private final long deadlineNanos;
    private final Thread waiting = Thread.currentThread();
    private final Queue<Arrived> arrived = new ConcurrentLinkedQueue<>();
    private final List<ReplicaReply> failures = new ArrayList<>();
    private final AtomicInteger lacking;

    Call(Round<ReplicaReply> round, long deadlineNanos) {
      this.round = round;
      this.deadlineNanos = deadlineNanos;
      lacking = new AtomicInteger(round.needed());
    }

    List<ReplicaReply> await(List<Long> first, LongFunction<ReplicaRequest> request) {
      long hurryNanos = round.hasAskedAll() ? deadlineNanos : node.clock().nanos() + HURRY_NANOS;
      send(first, request);
      while (!round.hasEnough() && !round.isOver()) {
        Arrived next = arrived.poll();
        if (next != null) {
          take(next, request);
          continue;
        }
        long now = node.clock().nanos();
        if (now - deadlineNanos >= 0) {
          break;
        }
        if (now - hurryNanos >= 0) {
          hurryNanos = deadlineNanos;
          send(round.hedge(), request);
          continue;
        }
        watch.parkUntil(Math.min(hurryNanos, deadlineNanos));
        if (Thread.interrupted()) {
          throw new IllegalStateException("the server stops and can't wait for the replicas");
        }
      }
      return failures;
    }

    private void take(Arrived next, LongFunction<ReplicaRequest> request) {
      if (isFailure(next.reply())) {
        failures.add(next.reply());
        send(round.failed(), request);
      } else {
        round.answered(next.node(), next.reply());
      }
    }

    /** The replica here comes last, as it answers on this thread. */
    private void send(List<Long> nodes, LongFunction<ReplicaRequest> request) {
      for (long each : nodes) {
        if (each != node.self()) {
          sendTo(each, request);
        }
      }
      if (nodes.contains(node.self())) {
        sendTo(node.self(), request);
      }
    }

    private void sendTo(long to, LongFunction<ReplicaRequest> request) {
      ReplicaCalls.this.send(to, request.apply(to), deadlineNanos, reply -> arrived(to, reply));
    }

    private void arrived(long from, ReplicaReply reply) {
      arrived.add(new Arrived(from, reply));
      // The thread sleeps on while all goes well and more answers are needed.
      if (isFailure(reply)) {
        lacking.set(0);
      }
      if (lacking.decrementAndGet() <= 0 && Thread.currentThread() != waiting) {
        LockSupport.unpark(waiting);
      }
    }
  }

  private static boolean isFailure(ReplicaReply reply) {
    return reply instanceof ReplicaReply.Rejection || reply instanceof ReplicaReply.Unknown;
  }

  private static ReplicaReply reply(PeerResponse response) {
    return switch (response) {
      case PeerResponse.Replied(byte[] payload) -> decode(payload);
      case PeerResponse.Busy _ -> new ReplicaReply.Busy(Limit.PEER_QUEUE);
      case PeerResponse.NotTaken _ -> ReplicaReply.unavailable();
      case PeerResponse.Lost _ -> new ReplicaReply.Unknown();
    };
  }

  private static ReplicaReply decode(byte[] payload) {
    try {
      return ReplicaReply.decode(payload);
    } catch (IllegalArgumentException e) {
      return new ReplicaReply.Unknown(); // from a newer version
    }
  }
}
