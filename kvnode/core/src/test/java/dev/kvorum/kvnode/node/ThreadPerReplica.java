package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaScheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** Gives each replica its turns on a thread of its own. */
final class ThreadPerReplica implements ReplicaScheduler, AutoCloseable {

  private static final long TICK_NANOS = 10_000_000;

  private final Map<RaftReplica, Turns> running = new ConcurrentHashMap<>();

  private static final class Turns implements Runnable {
    private final RaftReplica replica;
    private final Thread thread;
    private volatile Runnable last;

    Turns(RaftReplica replica) {
      this.replica = replica;
      thread = Thread.ofPlatform().name("replica-" + replica.id()).unstarted(this);
    }

    @Override
    public void run() {
      while (last == null) {
        replica.doWork();
        replica.apply();
        LockSupport.parkNanos(TICK_NANOS);
      }
      last.run();
    }

    void end(Runnable then) {
      last = then;
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void add(RaftReplica replica) {
    var turns = new Turns(replica);
    running.put(replica, turns);
    turns.thread.start();
  }

  @Override
  public void remove(RaftReplica replica, Runnable then) {
    running.remove(replica).end(then);
  }

  @Override
  public void wake(RaftReplica replica) {
    Turns turns = running.get(replica);
    if (turns != null) {
      LockSupport.unpark(turns.thread);
    }
  }

  @Override
  public void close() {
    for (Turns turns : running.values()) {
      turns.end(turns.replica::close);
      try {
        turns.thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
