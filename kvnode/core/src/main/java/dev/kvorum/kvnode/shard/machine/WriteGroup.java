package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.log.FeatureLevel;
import java.util.List;
import java.util.Optional;

/**
 * Puts or deletions that share an entry of the log and a message between nodes, to cost less. Each
 * is judged and carried out for itself; those whose keys another shard owns by then are left out.
 */
public record WriteGroup(List<Write> writes) implements Command {

  /** Throws {@link IllegalArgumentException} for writes that need an entry of their own. */
  public WriteGroup {
    writes = List.copyOf(writes);
    boolean fit =
        writes.stream()
            .noneMatch(write -> write instanceof Touch || write.idempotencyKey().isPresent());
    if (writes.isEmpty() || !fit) {
      throw new IllegalArgumentException("a group has puts and deletions without idempotency keys");
    }
  }

  @Override
  public byte[] key() {
    return writes.getFirst().key();
  }

  @Override
  public Optional<IdempotencyKey> idempotencyKey() {
    return Optional.empty();
  }

  @Override
  public int featureLevel() {
    return FeatureLevel.WRITE_GROUPS;
  }
}
