package dev.kvorum.kvnode.peer;

import dev.kvorum.kvnode.raft.Message;

/** Peers for a test that cares only about requests. Raft's messages and pulses go nowhere. */
public interface RequestOnlyPeers extends Peers {

  @Override
  default void send(long node, Message message) {}

  @Override
  default void pulse(long node) {}
}
