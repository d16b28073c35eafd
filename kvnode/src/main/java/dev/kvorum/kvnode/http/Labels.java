package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.util.Locale;

/** Values that the admin API and the metrics write the same way. */
final class Labels {

  private Labels() {}

  /** The format of all ids on the admin port. */
  static String id(long id) {
    return Long.toUnsignedString(id);
  }

  static String phase(Phase phase) {
    return phase.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String kind(Operation operation) {
    return switch (operation) {
      case Operation.Move _ -> "move";
      case Operation.Merge _ -> "merge";
      case Operation.Reshard _ -> "reshard";
    };
  }
}
