package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDrained;
import dev.kvorum.kvnode.meta.NodeCommand.NodeLost;
import dev.kvorum.kvnode.meta.NodeCommand.NodeRemoved;
import dev.kvorum.kvnode.meta.NodeCommand.NodeUndrained;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.meta.SetLeaderZones;
import dev.kvorum.kvnode.meta.SetTopology;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.NodeState;
import dev.kvorum.kvnode.meta.nodes.Topology;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The requests of an operator that concern nodes. */
public final class NodeRequests {

  private final ClusterControl control;
  private final ClusterControl.Propagation propagation;

  NodeRequests(ClusterControl control, ClusterControl.Propagation propagation) {
    this.propagation = propagation;
    this.control = control;
  }

  /** Begins to move everything off a node. */
  public AdminRequestOutcome drain(long node) {
    return control.submit(
        new AdminRequest(
            state -> RequestValidation.drain(state, node),
            _ -> new NodeDrained(node),
            (_, now) -> done(now, is(now, node, NodeState::isDraining))));
  }

  /** Ends the drain of a node. */
  public AdminRequestOutcome undrain(long node) {
    return control.submit(
        new AdminRequest(
            state -> RequestValidation.undrain(state, node),
            _ -> new NodeUndrained(node),
            (_, now) -> done(now, is(now, node, state -> !state.isDraining()))));
  }

  /**
   * Removes a node for good. A connected node first gets a moment to learn that it is empty. Only
   * then does it believe a single node that refuses it, and the cluster may have no second one.
   */
  public AdminRequestOutcome remove(long node) {
    control
        .state()
        .filter(state -> RequestValidation.remove(state, node).isEmpty())
        .filter(_ -> control.levels().levelOf(node).isPresent())
        .ifPresent(state -> propagation.nodesWithout(state, state.node(node).stream().toList()));
    return control.submit(
        new AdminRequest(
            state -> RequestValidation.remove(state, node),
            _ -> new NodeRemoved(node),
            (_, now) -> done(now, now.node(node).isEmpty())));
  }

  /** Removes a dead node that won't come back, and gives up what only it had. */
  public AdminRequestOutcome removeLost(long node) {
    return control.submit(
        new AdminRequest(
            state -> RequestValidation.removeLost(state, node),
            _ -> new NodeLost(node),
            (_, now) -> done(now, now.node(node).isEmpty())));
  }

  /** Prefers the nodes of these zones as leaders; no zones end the preference. */
  public AdminRequestOutcome preferLeadersIn(List<String> zones) {
    var command = new SetLeaderZones(zones);
    return control.submit(
        new AdminRequest(
            command::refusal,
            _ -> command,
            (_, now) -> done(now, now.leaderZones().equals(command.zones()))));
  }

  /** Tells the cluster the zones of its machines. */
  public AdminRequestOutcome setTopology(Topology topology) {
    return control.submit(
        new AdminRequest(
            _ -> Optional.empty(),
            _ -> new SetTopology(topology),
            (_, now) -> done(now, now.topology().equals(topology))));
  }

  private static boolean is(ClusterState state, long node, Predicate<NodeState> wanted) {
    return state.node(node).map(NodeInfo::state).filter(wanted).isPresent();
  }

  private static Optional<AdminRequestOutcome> done(ClusterState state, boolean holds) {
    return holds ? Optional.of(new AdminRequestOutcome.Done(state)) : Optional.empty();
  }
}
