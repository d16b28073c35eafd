package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.nodes.StopPermit;
import java.util.List;

/** The permit to stop a node: one in the cluster at a time (safety rule 18). */
public sealed interface StopPermitCommand extends MetaCommand.StateChange {

  /**
   * Lets a node stop until then, unless another one may; the same node's permit is prolonged. Check
   * whether stopping is safe after this is committed: then nothing risky begins any more. It ends
   * after {@link StopPermit#LONGEST_MILLIS} at the latest, whatever was asked for.
   */
  record GrantPermit(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      long atMillis,
      long untilMillis)
      implements StopPermitCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      boolean taken =
          before
              .permit()
              .filter(other -> other.node() != node && atMillis < other.untilMillis())
              .isPresent();
      return taken
          ? before
          : before
              .node(node)
              .map(known -> new StopPermit(node, known.boot(), endMillis()))
              .map(permit -> before.withPermits(List.of(permit)))
              .orElse(before);
    }

    private long endMillis() {
      return Math.min(untilMillis, atMillis + StopPermit.LONGEST_MILLIS);
    }
  }

  /**
   * Ends a permit that was used, or has expired.
   *
   * @param untilMillis the end of the permit that is meant: a prolonged one stays
   */
  record EndPermit(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      long untilMillis)
      implements StopPermitCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
              .permit()
              .filter(permit -> permit.node() == node && permit.untilMillis() == untilMillis)
              .isPresent()
          ? before.withPermits(List.of())
          : before;
    }
  }
}
