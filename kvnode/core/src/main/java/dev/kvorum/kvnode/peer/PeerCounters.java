package dev.kvorum.kvnode.peer;

import java.util.concurrent.atomic.LongAdder;

/** Counters of all lanes since the node's start, for metrics; they never fall. */
public final class PeerCounters {

  public final LongAdder bytesIn = new LongAdder();
  public final LongAdder bytesOut = new LongAdder();
  public final LongAdder framesIn = new LongAdder();
  public final LongAdder framesOut = new LongAdder();

  /** Raft messages. */
  public final LongAdder messagesIn = new LongAdder();

  public final LongAdder messagesOut = new LongAdder();

  /** Raft messages that were dropped, as their lane was closed or its queue full. */
  public final LongAdder messagesDropped = new LongAdder();

  public final LongAdder requestsIn = new LongAdder();
  public final LongAdder requestsOut = new LongAdder();

  /** Writes to sockets: frames per write show how well batching works. */
  public final LongAdder writes = new LongAdder();

  public final LongAdder lanesOpened = new LongAdder();
  public final LongAdder lanesClosed = new LongAdder();
  public final LongAdder dialsFailed = new LongAdder();

  /** Handshakes that ended with a {@link PeerRefusal} by this node or the other. */
  public final LongAdder refusals = new LongAdder();

  /** Connections that were closed because of invalid data. */
  public final LongAdder protocolErrors = new LongAdder();
}
