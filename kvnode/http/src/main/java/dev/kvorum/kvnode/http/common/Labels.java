package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.util.Locale;

/** Values that the admin API and the metrics write the same way. */
public final class Labels {

  private Labels() {}

  /** The format of all ids on the admin port. */
  public static String id(long id) {
    return Long.toUnsignedString(id);
  }

  public static String phase(Phase phase) {
    return word(phase);
  }

  /** As {@code at-risk}. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static String change(ShardChange shardChange) {
    return switch (shardChange) {
      case ShardChange.None _ -> "none";
      case ShardChange.Learn _ -> "learn";
      case ShardChange.Promote _ -> "promote";
      case ShardChange.Leave _ -> "leave";
      case ShardChange.Split _ -> "split";
      case ShardChange.Freeze _ -> "freeze";
      case ShardChange.Unfreeze _ -> "unfreeze";
      case ShardChange.Absorb _ -> "absorb";
      case ShardChange.Configure _ -> "configure";
    };
  }

  public static String kind(Operation operation) {
    return switch (operation) {
      case Operation.Move _ -> "move";
      case Operation.Merge _ -> "merge";
      case Operation.Reshard _ -> "reshard";
    };
  }
}
