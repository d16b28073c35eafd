package dev.kvorum.kvnode.shard.machine.command;

import java.util.ArrayList;
import java.util.List;

/**
 * The use of a key, as far as locks are concerned.
 *
 * @param isExclusive whether it conflicts with all locks, and not only with exclusive ones
 */
public record KeyAccess(byte[] key, boolean isExclusive) {
  static List<KeyAccess> of(List<? extends Transaction.Op> operations) {
    List<KeyAccess> accesses = new ArrayList<>(operations.size());
    for (Transaction.Op each : operations) {
      accesses.add(
          new KeyAccess(each.key(), each instanceof Command.Write || each.checksDeadline()));
    }
    return accesses;
  }
}
