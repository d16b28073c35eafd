package dev.kvorum.kvnode.sim.returns;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.faults.ClusterAmongFaults;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The machines of a {@link ReturnedRun}, which are cloned, put back to images and cut off. */
final class ReturnCluster extends ClusterAmongFaults {
  ReturnCluster(SimContext context) {
    super(context);
  }

  SimNode bootClone(DiskImage image) {
    SimNode clone = addMachine();
    clone.restore(image);
    clone.boot(record);
    return clone;
  }

  void removeClone(SimNode clone) {
    SimFailure.check(
        map().nodes().stream().noneMatch(node -> node.address().equals(clone.address().toString())),
        "a clone never takes the place of its original");
    clone.wipe();
    disconnect(clone);
    machines.remove(clone);
  }

  /** Switches a machine off, and starts it from an image of its disk. */
  void putBack(SimNode node, DiskImage image) {
    node.restore(image);
    disconnect(node);
    nemesis.start(node);
  }

  /** Gives a machine an empty disk, with which it joins as a new node. */
  void replaceDisk(SimNode node) {
    long former = node.id();
    node.wipe();
    disconnect(node);
    nemesis.letJoin(node, SECOND);
    await("a new disk takes the place of the old one", () -> context.history().hasRemoved(former));
  }

  void disconnect(SimNode node) {
    others(List.of(node)).forEach(other -> network.disconnect(node, other));
  }

  /** Cuts these nodes off from the others, and returns what mends that. */
  Runnable cutOff(List<SimNode> side) {
    List<SimNode> rest = others(side);
    side.forEach(one -> rest.forEach(other -> network.cutBothWays(one, other)));
    return () -> side.forEach(one -> rest.forEach(other -> network.mendBothWays(one, other)));
  }

  List<SimNode> others(List<SimNode> than) {
    return nodes.stream().filter(node -> !than.contains(node)).toList();
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> order = new ArrayList<>(items);
    Collections.shuffle(order, random);
    return order;
  }

  /** At least one node, unless the cluster has only one. */
  List<SimNode> minority() {
    int most = (nodes.size() - 1) / 2;
    return shuffled(nodes).subList(0, most == 0 ? 0 : random.nextInt(1, most + 1));
  }
}
