package dev.kvorum.kvnode.shard.machine.command;

import java.util.List;
import java.util.Optional;

/**
 * Puts, adds or deletions that share an entry of the log and a message between nodes, to cost less.
 * Each is judged and carried out for itself; those whose keys are locked, or another shard's by
 * then, are left out.
 *
 * @param writer the request that all writes belong to
 */
public record WriteGroup(List<Write> writes, Optional<WriterRequest> writer) implements Command {
  /** Throws {@link IllegalArgumentException} for writes that need an entry of their own. */
  public WriteGroup {
    writes = List.copyOf(writes);
    boolean fit = !writes.isEmpty();
    for (Write write : writes) {
      fit &= !(write instanceof Touch) && write.requestId().isEmpty();
    }
    if (!fit) {
      throw new IllegalArgumentException(
          "a group has puts, adds and deletions without request ids");
    }
  }

  public WriteGroup(List<Write> writes) {
    this(writes, Optional.empty());
  }

  @Override
  public byte[] key() {
    return writes.getFirst().key();
  }

  @Override
  public Optional<RequestId> requestId() {
    return writer.map(RequestId.class::cast);
  }
}
