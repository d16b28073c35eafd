package dev.kvorum.operator.plan;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** The next step of a reconciliation, with its reason in words. */
public sealed interface Step {

  String because();

  /** Nothing to do: the cluster has its desired state. */
  record Idle(String because) implements Step {}

  /** Nothing can be done now; reconciliation continues without anybody's help. */
  record Wait(Reason reason, String because) implements Step {}

  /** The spec can't be carried out until somebody changes something. */
  record Refuse(Reason reason, String because) implements Step {}

  /** Write the number of nodes to the journal unless it is 0, then to the StatefulSet. */
  record Scale(int nodes, String because) implements Step {}

  /** Write the number of nodes to the StatefulSet, and leave its pod template as it is. */
  record ScaleUnchanged(int nodes, String because) implements Step {}

  /**
   * Create the bootstrap record, which forms the cluster, unless there is one.
   *
   * @param nodes ids by ordinal
   */
  record Bootstrap(SortedMap<Integer, String> nodes, String because) implements Step {}

  /** Request this size for the volumes of these ordinals. */
  record Grow(SortedSet<Integer> ordinals, long bytes, String because) implements Step {

    /** The refusal for volumes that may not grow. */
    public static Refuse refused(SortedSet<Integer> ordinals, String why) {
      return new Refuse(
          Reason.GROWTH_REFUSED,
          "the volumes of ordinals %s can't grow to spec.storage.size: %s"
              .formatted(ordinals, why));
    }
  }

  /**
   * Request a smaller size for volumes that haven't grown yet.
   *
   * @param bytes by ordinal
   */
  record CancelGrowth(SortedMap<Integer, Long> bytes, String because) implements Step {

    /** The refusal for claims that may not request less. */
    public static Refuse refused(SortedSet<Integer> ordinals, String why) {
      return new Refuse(
          Reason.GROWTH_NOT_CANCELLED,
          "the volumes of ordinals %s may still grow over spec.storage.size: their claims ask for more, and can be changed from Kubernetes 1.34 on: %s"
              .formatted(ordinals, why));
    }
  }

  /** Force the deletion of a pod whose Kubernetes node is gone. */
  record Release(int ordinal, String because) implements Step {}

  /**
   * Delete a pod that doesn't run or belongs to no cluster yet, so that the StatefulSet creates it
   * from the current spec.
   */
  record Replace(int ordinal, String because) implements Step {}

  /**
   * Get the permit to stop this node, then delete its pod.
   *
   * @param permitOf the id of the node; empty: no permit is needed
   */
  record Restart(int ordinal, Optional<String> permitOf, String because) implements Step {}

  /** Let the cluster split or merge shards until it has this many. */
  record Reshard(int shards, String because) implements Step {}

  /** Let the cluster add or remove replicas until each shard has this many. */
  record Replicate(int replicationFactor, String because) implements Step {}

  /** Write the ordinal to the journal, then let the cluster drain the node. */
  record Drain(int ordinal, String node, String because) implements Step {}

  /** Let these nodes take replicas again, then clear the ordinal in the journal. */
  record Undrain(int ordinal, List<String> nodes, String because) implements Step {}

  /** Remove a node without replicas and without a pod from the cluster for good. */
  record Remove(int ordinal, String node, String because) implements Step {}

  /** Delete the volume claim of a node that was removed. */
  record Discard(int ordinal, String because) implements Step {}
}
