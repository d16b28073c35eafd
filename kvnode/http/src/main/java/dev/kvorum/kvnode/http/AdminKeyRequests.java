package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.admission.RequestsInFlight;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.shard.machine.result.Limit;

/**
 * Limits the requests for {@code /kv} on a node's admin ports. Otherwise slow ones take all places
 * and all memory of a port, its probes fail, and Kubernetes restarts the node.
 *
 * @param responses the memory of their responses, which is that of clients
 */
record AdminKeyRequests(RequestsInFlight places, ValueMemory responses) {

  /** Fewer than the spare connections that the plain port has when the heap's share is used up. */
  static final int IN_FLIGHT_MAX = 32;

  AdminKeyRequests(Listener.Resources ofClients) {
    this(
        new RequestsInFlight(ofClients.memory(), IN_FLIGHT_MAX, Limit.ADMIN_PORT_KEY_REQUESTS),
        ofClients.responseMemory());
  }
}
