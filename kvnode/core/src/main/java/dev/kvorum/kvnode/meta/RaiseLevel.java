package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import java.util.List;

/**
 * Lets the cluster use the formats of a feature level. Changes nothing if a node that may be alive
 * isn't prepared: it has joined or come back meanwhile.
 *
 * @param preparedNodes those whose disks are marked with the level, and that talk to no older
 *     version any more
 */
public record RaiseLevel(
    int level,
    @JsonSerialize(contentUsing = NodeIdJson.Writer.class)
        @JsonDeserialize(contentUsing = NodeIdJson.Reader.class)
        List<Long> preparedNodes)
    implements MetaCommand.StateChange {

  public RaiseLevel {
    preparedNodes = List.copyOf(preparedNodes);
  }

  @Override
  public int featureLevel() {
    return FeatureLevel.FIRST;
  }

  @Override
  public ClusterState applyUnversioned(ClusterState before) {
    boolean isPrepared =
        before.nodes().stream()
            .allMatch(node -> node.state().isDead() || preparedNodes.contains(node.id()));
    return isPrepared && level > before.level() ? before.withLevel(level) : before;
  }
}
