package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.peer.PeerAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The other processes that one is connected with, and the addresses at which it knows them. */
final class SimConnections {

  private final SimProcess self;
  private final Set<SimProcess> open = new HashSet<>();
  private final Map<Long, PeerAddress> addresses = new HashMap<>();
  private final Map<Long, SimProcess> accepted = new HashMap<>();

  SimConnections(SimProcess self) {
    this.self = self;
  }

  boolean has(SimProcess other) {
    return open.contains(other);
  }

  /** The other end has one connection for each id, so it closes that of a process with this id. */
  void add(SimProcess other) {
    broke(other.node().id());
    open.add(other);
    Optional.ofNullable(other.connections().accepted.put(self.node().id(), self))
        .filter(former -> former != self)
        .ifPresent(former -> former.connections().open.remove(other));
  }

  void setAddress(long node, PeerAddress address) {
    addresses.put(node, address);
  }

  /**
   * Chooses among machines with the same id, as a real node does. An open connection stays.
   * Otherwise the address in the map counts, and if nothing answers there, the address from which
   * that id has last connected.
   */
  Optional<SimNode> choose(List<SimNode> machines) {
    long node = machines.getFirst().id();
    Optional<SimNode> onMap =
        machines.stream().filter(each -> each.address().equals(addresses.get(node))).findFirst();
    return with(node)
        .map(SimProcess::node)
        .or(() -> onMap.filter(each -> each.runs() && !each.isAway()))
        .or(() -> Optional.ofNullable(accepted.get(node)).map(SimProcess::node))
        .filter(machines::contains)
        .or(() -> onMap);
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
    self.admission().disconnected(node);
  }

  /**
   * Both ends lose their connections, whoever has opened them. They connect again, and learn why
   * they are refused.
   */
  void close(Predicate<SimProcess> unwanted) {
    for (SimProcess other : Stream.concat(open.stream(), accepted.values().stream()).toList()) {
      if (unwanted.test(other)) {
        open.remove(other);
        other.connections().open.remove(self);
      }
    }
  }
}
