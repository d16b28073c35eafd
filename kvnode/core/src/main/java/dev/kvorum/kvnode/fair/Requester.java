package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.access.Tenant;
import java.util.function.Supplier;

/** Whom a reservation is for. */
public record Requester(Tenant tenant, Client client) {

  /** For the node's own work, that of other nodes, and requests that name no keyspace. */
  public static final Requester NODE = new Requester(new Tenant("(node)", ""), () -> false);

  private static final ScopedValue<Supplier<Requester>> CURRENT = ScopedValue.newInstance();

  /** The connection of a request. Any thread. */
  public interface Client {

    /**
     * Closes the connection if the request waits for a slow client. Returns whether it is closed:
     * then the request soon gives back all that it holds.
     */
    boolean cutOffIfSlow();

    /** Whether the request has been waiting for its client, or was cut off. It never blocks. */
    default boolean mayBeSilent() {
      return false;
    }

    /**
     * As {@link #cutOffIfSlow}, but only for a client that has sent or taken nothing at all for as
     * long. The caller must ask again and again, because each call only looks once.
     */
    default boolean cutOffIfSilent() {
      return false;
    }
  }

  /** That of the calling thread's request, or else {@link #NODE}. */
  public static Requester current() {
    return CURRENT.isBound() ? CURRENT.get().get() : NODE;
  }

  /** For a thread that serves one request after the other, so that a request binds nothing. */
  public static ScopedValue.Carrier binding(Supplier<Requester> ofCurrentRequest) {
    return ScopedValue.where(CURRENT, ofCurrentRequest);
  }

  /** The task with the calling thread's requester, for another thread. */
  public static Runnable inherit(Runnable task) {
    Requester requester = current();
    return () -> binding(() -> requester).run(task);
  }

  public Requester in(String keyspace) {
    return new Requester(new Tenant(tenant.user(), keyspace), client);
  }
}
