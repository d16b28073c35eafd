package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.net.SocketAddress;
import java.util.function.Consumer;

/** Logs the requests that a node refuses, and counts them by their limits. Any thread. */
public final class RefusedRequests {

  /** Strangers can use up the kinds of the log of credentials, so these refusals have their own. */
  private final AuditLog log = new AuditLog();

  private final Consumer<Limit> counter;

  public RefusedRequests(Consumer<Limit> counter) {
    this.counter = counter;
  }

  /**
   * @param about the user and its keyspace, or the port
   */
  public void add(Problem problem, String about, SocketAddress client) {
    problem.limit().ifPresent(counter);
    log.refused(problem, about, client);
  }
}
