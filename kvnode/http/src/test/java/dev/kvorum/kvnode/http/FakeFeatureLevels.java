package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Nodes that are ready for the newest feature level at once, except for old ones. */
public final class FakeFeatureLevels implements ClusterControl.FeatureLevels {

  /** Ids of nodes that know only the oldest level. */
  public final Set<Long> old = ConcurrentHashMap.newKeySet();

  @Override
  public OptionalInt levelOf(long node) {
    return OptionalInt.of(old.contains(node) ? FeatureLevel.OLDEST : FeatureLevel.NEWEST);
  }

  @Override
  public Optional<RequestRefusal> refusal(ClusterState state) {
    return state.nodes().stream()
        .filter(node -> old.contains(node.id()))
        .findFirst()
        .map(node -> new RequestRefusal(RequestRefusal.Kind.CONFLICT, node.label() + " is old"));
  }

  @Override
  public Optional<RequestRefusal> prepare(ClusterState state) {
    return refusal(state);
  }

  @Override
  public MetaCommand command(ClusterState state) {
    return new RaiseLevel(FeatureLevel.NEWEST, state.nodes().stream().map(NodeInfo::id).toList());
  }
}
