package dev.kvorum.kvnode.sim.world;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The other processes that one is connected with. */
final class SimConnections {

  private final SimProcess self;
  private final Set<SimProcess> open = new HashSet<>();

  SimConnections(SimProcess self) {
    this.self = self;
  }

  boolean has(SimProcess other) {
    return open.contains(other);
  }

  void add(SimProcess other) {
    open.add(other);
  }

  /** The process that runs on a node now, if this one is connected with it. */
  Optional<SimProcess> with(long node) {
    return open.stream()
        .filter(other -> other.node().id() == node && other.node().isRunning(other))
        .findFirst();
  }

  /** The next message to that node opens a new connection. */
  void broke(long node) {
    open.removeIf(other -> other.node().id() == node);
  }

  /** Both ends lose the connection. They connect again, and learn why they are refused. */
  void close(Predicate<SimProcess> unwanted) {
    for (SimProcess other : List.copyOf(open)) {
      if (unwanted.test(other)) {
        open.remove(other);
        other.connections().open.remove(self);
      }
    }
  }
}
