package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.meta.Operation;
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
    return phase.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static String kind(Operation operation) {
    return switch (operation) {
      case Operation.Move _ -> "move";
      case Operation.Merge _ -> "merge";
      case Operation.Reshard _ -> "reshard";
    };
  }
}
