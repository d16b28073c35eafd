package dev.kvorum.kvnode.shard.replica.line;

import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.List;
import java.util.OptionalLong;

/** The answer to a {@link LineRequest}. */
public sealed interface LineReply {

  LineReply DONE = new Called(List.of());

  /** The node has no places at this replica, and has to search for the leader again. */
  LineReply LOST = new NotServed(new WriteResult.NotLeader(OptionalLong.empty()));

  /** These waiters should try now. A join that need not wait gets its own ticket back. */
  record Called(List<Long> tickets) implements LineReply {}

  /** The waiter has a place, and its node has to listen to this session. */
  record Waiting(long session) implements LineReply {}

  /**
   * @param why what a write would have got: another leader, another shard, or a refusal
   */
  record NotServed(WriteResult why) implements LineReply {}
}
