package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.MetaFile;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Answers with this node's part in forming a cluster. A request changes nothing. Any thread may
 * ask; only the thread of {@link ClusterFormation} changes the answer.
 */
public final class BootstrapResponder {

  private final long self;
  private final Optional<BootstrapPlan> plan;
  private final Supplier<Optional<ClusterState>> cluster;
  private final String whyUnusable;
  private final MetaFile<BootstrapRecord> file;

  private volatile Optional<BootstrapRecord> record;
  private volatile OptionalLong first = OptionalLong.empty();

  /**
   * @param cluster that the disk belongs to
   * @param whyUnusable why the node, which has no cluster, must not form one; empty if it may
   */
  public BootstrapResponder(
      long self,
      Optional<BootstrapPlan> plan,
      Supplier<Optional<ClusterState>> cluster,
      Disk disk,
      String whyUnusable)
      throws IOException {
    this.self = self;
    this.plan = plan;
    this.cluster = cluster;
    this.whyUnusable = whyUnusable;
    file = recordFile(disk);
    record = file.read();
  }

  /**
   * The record of the cluster in the data directory of each node that formed it. It stays there,
   * for founders that have not got it yet.
   */
  static MetaFile<BootstrapRecord> recordFile(Disk disk) {
    return new MetaFile<>(
        disk, "bootstrap.json", BootstrapRecord.class, Set.of(ChecksumStatus.WHOLE));
  }

  /** The encoded status, for the node that asks. */
  public byte[] answer(long asking) {
    return status(asking).encode();
  }

  /** How the cluster was formed, where this node did so with others. */
  Optional<BootstrapRecord> record() {
    return record;
  }

  /** Durable when it returns, and part of the answers from then on. */
  void keep(BootstrapRecord formed) throws IOException {
    file.write(formed);
    record = Optional.of(formed);
  }

  /** Sets the node that was found at the first address, if any: this node follows no other. */
  void follow(OptionalLong node) {
    first = node;
  }

  OptionalLong first() {
    return first;
  }

  private BootstrapStatus status(long asking) {
    Optional<ClusterState> state = cluster.get();
    Optional<BootstrapRecord> own =
        record.filter(
            formed -> state.filter(now -> !now.clusterId().equals(formed.clusterId())).isEmpty());
    if (own.filter(formed -> formed.names(asking)).isPresent()) {
      return new BootstrapStatus.Founded(self, own.get());
    }
    Optional<UUID> id =
        state.map(ClusterState::clusterId).or(() -> own.map(BootstrapRecord::clusterId));
    if (id.isPresent()) {
      return new BootstrapStatus.Member(
          self,
          id.get(),
          plan.map(BootstrapPlan::nodes).orElse(List.of()),
          own.map(BootstrapResponder::founders).orElse(List.of()),
          state.filter(now -> now.node(asking).isPresent()).isPresent());
    }
    if (!whyUnusable.isEmpty()) {
      return new BootstrapStatus.Unusable(self, whyUnusable);
    }
    OptionalLong followed = first;
    return new BootstrapStatus.Empty(
        self, plan.stream().toList(), followed.isPresent() && followed.getAsLong() == asking);
  }

  private static List<PeerAddress> founders(BootstrapRecord formed) {
    return formed.nodes().stream()
        .flatMap(member -> PeerAddress.parse(member.address()).stream())
        .toList();
  }
}
