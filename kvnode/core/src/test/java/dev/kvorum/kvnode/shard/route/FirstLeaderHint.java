package dev.kvorum.kvnode.shard.route;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.OptionalLong;

/** Code of a mutant: the first leader that was named for a shard is kept for ever. */
public final class FirstLeaderHint {

  private FirstLeaderHint() {}

  @SuppressWarnings("unchecked")
  static void keep(ReplicaSelector selector, long shard, OptionalLong leader) {
    if (leader.isEmpty()) {
      return;
    }
    try {
      Field hints = ReplicaSelector.class.getDeclaredField("leaderHints");
      hints.setAccessible(true);
      ((Map<Long, Long>) hints.get(selector)).putIfAbsent(shard, leader.getAsLong());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the mutant no longer fits", e);
    }
  }
}
