package dev.kvorum.operator.plan;

/** Why the operator takes no step now. Conditions and Events show {@link #word}. */
public enum Reason {
  /** {@code spec.pause} is true. */
  PAUSED("Paused"),
  /** All nodes are stopped, since {@code spec.hibernate} is true. */
  HIBERNATING("Hibernating"),
  /** Some nodes of a new cluster haven't started yet. */
  STARTING("Starting"),
  /** A pod is missing, doesn't run or isn't ready. */
  NODE_DOWN("NodeDown"),
  /** A node runs and hasn't joined the cluster yet. */
  JOINING("Joining"),
  /** A member is dead, and its replicas are being rebuilt on other nodes. */
  RECOVERING("Recovering"),
  /** A member lacks entries. */
  CATCHING_UP("CatchingUp"),
  /** A node has the permit to stop, or was just restarted with it. */
  PERMIT_OUT("PermitOut"),
  /** The cluster refuses the permit to stop a node. */
  NO_PERMIT("NoPermit"),
  /** Each shard has one replica, and {@code spec.allowInterruption} is false. */
  SINGLE_REPLICA("SingleReplica"),
  /** The cluster moves replicas, or splits or merges shards. */
  RESHAPING("Reshaping"),
  /** Shards get more or fewer replicas. */
  REPLICATING("Replicating"),
  /** Fewer nodes can take replicas than {@code spec.replicationFactor} needs. */
  TOO_FEW_NODES("TooFewNodes"),
  /** A node is being drained before it leaves. */
  DRAINING("Draining"),
  /** An object has changed since it was read, and the step has to be planned again. */
  OVERTAKEN("Overtaken"),
  /** No node that belongs to the cluster answers. */
  UNREACHABLE("ClusterUnreachable"),
  /** The nodes that answer don't reach the coordinator, which is the leader of shard 0. */
  NO_COORDINATOR("NoConductor"),
  /** Volumes are being deleted. */
  VOLUMES_TERMINATING("VolumesTerminating"),
  /** Nodes have data of a cluster whose bootstrap record is lost. */
  RECORD_LOST("RecordLost"),
  /** The bootstrap record exists, and most volumes are missing. */
  DATA_GONE("DataGone"),
  /** So many volumes are empty that no quorum is left. */
  QUORUM_LOST("QuorumLost"),
  /** The cluster's feature level is too low for this operator. */
  BELOW_FLOOR("BelowFloor"),
  /** The cluster was created with another engine than the spec has. */
  SPEC_DIFFERS("SpecDiffers"),
  /** The nodes refuse {@code spec.shards}, as when their heaps can't hold so many. */
  SHARDS_REFUSED("ShardsRefused"),
  /** The nodes refuse {@code spec.replicationFactor}. */
  REPLICATION_REFUSED("ReplicationRefused"),
  /** No pod runs in one of {@code spec.leaderZones}. */
  NO_NODE_IN_ZONE("NoNodeInZone"),
  /** An object with a name that the cluster needs exists and belongs to something else. */
  NAME_TAKEN("NameTaken"),
  /** The API server refuses an object, and would refuse it again. */
  APPLY_REFUSED("ApplyRefused"),
  /** An object couldn't be applied; the operator tries again. */
  APPLY_FAILED("ApplyFailed"),
  /** The KVUser that backups need is not accepted. */
  USER_REFUSED("UserRefused"),
  /** A new cluster waits for the backup of {@code spec.restoreFrom}. */
  RESTORING("Restoring"),

  /** That backup can't be found or restored. The operator tries again. */
  RESTORE_FAILED("RestoreFailed"),

  /** The nodes' certificate is missing, or no node could start with it. */
  CERTIFICATE_UNUSABLE("CertificateUnusable"),
  /** The operator couldn't issue or renew the nodes' certificate. */
  CERTIFICATE_NOT_ISSUED("CertificateNotIssued"),
  /** The API server doesn't let the operator read or write a Secret. */
  SECRET_FORBIDDEN("SecretForbidden"),
  /** The spec names another Secret than the one that running nodes use. */
  SECRET_IN_USE("SecretInUse"),
  /** Pods go to the spec's TLS and access in stages, and one is still to come. */
  NEXT_STAGE("NextStage"),
  /** Volumes are smaller than in the spec, and may not grow. */
  GROWTH_REFUSED("GrowthRefused"),
  /** Volumes may still grow beyond the spec's size, and their claims may not request less. */
  GROWTH_NOT_CANCELLED("GrowthNotCancelled"),
  /** The spec enables an HTTPRoute, and this Kubernetes doesn't have that kind. */
  NO_ROUTE_KIND("HTTPRouteUnknown"),
  /** The storage hasn't expanded the volumes yet. */
  VOLUMES_GROWING("VolumesGrowing"),
  /** Volumes are larger than in the spec, and can't shrink. */
  VOLUMES_LARGER("VolumesLarger");

  private final String word;

  Reason(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }
}
