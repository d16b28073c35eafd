package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import java.util.OptionalLong;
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

    /** The earliest time at which the client may have connected, by the monotonic clock. */
    default OptionalLong connectedNanos() {
      return OptionalLong.empty();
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

  /** Whether the request may have waited through a long absence of this node (safety rule A31). */
  public boolean isFromBeforeAbsence(Clock clock) {
    OptionalLong connected = client.connectedNanos();
    return connected.isPresent() && clock.away().dropsWritesOf(connected.getAsLong());
  }

  public Requester in(String keyspace) {
    return new Requester(new Tenant(tenant.user(), keyspace), client);
  }
}
