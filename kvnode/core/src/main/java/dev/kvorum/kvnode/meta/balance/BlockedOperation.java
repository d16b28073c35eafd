package dev.kvorum.kvnode.meta.balance;

import java.util.List;

/**
 * A change that is wanted and can't be made now; it begins by itself when it can.
 *
 * @param why for people, with what would help
 * @param shards that it concerns; none where it concerns the cluster
 */
public record BlockedOperation(String why, List<Long> shards) {

  public BlockedOperation {
    shards = List.copyOf(shards);
  }
}
