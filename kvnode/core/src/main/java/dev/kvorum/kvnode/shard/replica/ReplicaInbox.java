package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The inputs of a replica's next turn; requests a turn when something arrives. Any thread may put,
 * and the inputs of one thread stay in order; the replica thread takes.
 */
final class ReplicaInbox {

  /** The most inputs of one turn, so that the other replicas get theirs soon. */
  private static final StepSize TURN_INPUTS_MAX = new StepSize("inputs of a turn", 4096, 4);

  private final int requestsMax;
  private final Runnable wakeup;
  private final Queue<ReplicaInput> inputs = new ConcurrentLinkedQueue<>();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final AtomicBoolean probeWanted = new AtomicBoolean();
  private volatile State state = State.OPEN;

  private enum State {
    OPEN,
    /** The process ends. */
    CLOSED,
    /** The replica has left this node, which goes on without it. */
    RETIRED
  }

  /**
   * @param requestsMax clients' writes and reads that may wait; other inputs have no limit
   * @param wakeup requests a turn; called once until the turn begins
   */
  ReplicaInbox(int requestsMax, Runnable wakeup) {
    this.requestsMax = requestsMax;
    this.wakeup = wakeup;
  }

  /**
   * Accepts a client's request unless too many wait. A closed inbox accepts it and ends it as
   * refused.
   */
  boolean offer(ReplicaInput request) {
    if (requests.incrementAndGet() > requestsMax) {
      requests.decrementAndGet();
      return false;
    }
    put(request);
    return true;
  }

  void put(ReplicaInput replicaInput) {
    inputs.add(replicaInput);
    if (isClosed()) {
      refuse();
    } else {
      wake();
    }
  }

  /** Runs an action on the replica thread. */
  void execute(Consumer<RaftCore> action) {
    put(new ReplicaInput.Task(action));
  }

  /** Runs the end of background work on the replica thread. */
  void execute(Runnable action) {
    execute(_ -> action.run());
  }

  /** A stale read asks for a more exact age of the replica's state. */
  void probe() {
    if (!probeWanted.get() && probeWanted.compareAndSet(false, true)) {
      wake();
    }
  }

  /** Whether a probe was asked for since the last call. */
  boolean takeProbe() {
    return probeWanted.getAndSet(false);
  }

  /**
   * The caller checks the flag after it has put its input, and a turn clears the flag before it
   * takes the inputs, so that no wake-up is lost.
   */
  void wake() {
    if (!awake.get() && awake.compareAndSet(false, true)) {
      wakeup.run();
    }
  }

  /** Begins a turn with the waiting inputs. */
  void take(Collection<ReplicaInput> turn) {
    awake.set(false);
    for (int left = TURN_INPUTS_MAX.get(); left > 0; left--) {
      ReplicaInput replicaInput = inputs.poll();
      if (replicaInput == null) {
        return;
      }
      turn.add(replicaInput);
    }
  }

  /** Called for each offered request when it is handled. */
  void requestTaken() {
    requests.decrementAndGet();
  }

  /** The number of offered requests that are not handled yet. */
  int requests() {
    return requests.get();
  }

  boolean isEmpty() {
    return inputs.isEmpty();
  }

  /** Refuses all waiting inputs, and those that still arrive. */
  void close() {
    state = State.CLOSED;
    refuse();
  }

  /** Like {@link #close}, but refused writes may be retried at another replica. */
  void retire() {
    state = State.RETIRED;
    refuse();
  }

  boolean isClosed() {
    return state != State.OPEN;
  }

  /**
   * Each input is removed by one thread only: by the one that closes, or by the one that has put it
   * too late for that.
   */
  private void refuse() {
    for (ReplicaInput replicaInput = inputs.poll();
        replicaInput != null;
        replicaInput = inputs.poll()) {
      refuseIfRequest(replicaInput);
    }
  }

  /** Ends a client's write or read that will never be handled. */
  void refuseIfRequest(ReplicaInput replicaInput) {
    switch (replicaInput) {
      case PendingWrite write -> {
        requestTaken();
        refuse(write);
      }
      case PendingRead read -> {
        requestTaken();
        read.end(new ReadResult.Refused(new Outcome.NoLeader()));
      }
      case ReplicaInput.OfLine(_, var reply) -> reply.accept(LineReply.LOST);
      case ReplicaInput.Received _,
          ReplicaInput.Persisted _,
          ReplicaInput.Task _,
          ReplicaInput.HoldStep _ -> {}
    }
  }

  private void refuse(PendingWrite write) {
    if (state == State.RETIRED) {
      write.end(new WriteResult.NotLeader(OptionalLong.empty()));
    } else {
      write.end(new Outcome.NoLeader());
    }
  }
}
