package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.common.ValueMemory;
import dev.kvorum.kvnode.http.connection.RequestPlaces;

/**
 * Limits the requests for {@code /kv} on a node's admin ports. Otherwise slow ones take all places
 * and all memory of a port, its probes fail, and Kubernetes restarts the node.
 *
 * @param responses the memory of their responses, which is that of clients
 */
record AdminKeyRequests(RequestPlaces places, ValueMemory responses) {

  /** Fewer than the spare connections that the plain port has when the heap's share is used up. */
  static final int IN_FLIGHT_MAX = 32;

  private static final String BUSY =
      "The admin ports answer "
          + IN_FLIGHT_MAX
          + " requests for /kv at a time: use the client port, or send this one again later.";

  AdminKeyRequests(Listener.Resources ofClients) {
    this(new RequestPlaces(ofClients.memory(), IN_FLIGHT_MAX, BUSY), ofClients.responseMemory());
  }
}
