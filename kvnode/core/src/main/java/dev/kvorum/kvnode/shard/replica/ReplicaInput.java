package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.Effects;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** An input of a replica, which waits in its inbox. */
sealed interface ReplicaInput
    permits PendingWrite,
        PendingRead,
        ReplicaInput.Received,
        ReplicaInput.Persisted,
        ReplicaInput.Task,
        ReplicaInput.HoldStep,
        ReplicaInput.OfLine {

  record Received(Message message) implements ReplicaInput {}

  /** The log has made durable what the core asked for. */
  record Persisted(Effects.Persist what) implements ReplicaInput {}

  /** Runs on the replica thread. */
  record Task(Consumer<RaftCore> action) implements ReplicaInput {}

  /** A step of a cut; it gets the time of the turn. */
  record HoldStep(ObjLongConsumer<WriteHold> step) implements ReplicaInput {}

  /** A request of waiters. */
  record OfLine(LineRequest request, Consumer<LineReply> reply) implements ReplicaInput {}
}
