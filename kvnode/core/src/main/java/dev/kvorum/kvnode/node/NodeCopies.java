package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.BackupCoordinator;
import dev.kvorum.kvnode.backup.PinnedViews;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The parts of a node that copy the data of shards. Thread-safe. */
record NodeCopies(LocalShards local, PinnedViews views, BackupCoordinator backups) {

  List<CopyProgress> all() {
    return Stream.of(
            local.replicas().stream().flatMap(replica -> replica.snapshotProgress().stream()),
            local.replicas().stream().flatMap(replica -> resharding(replica).stream()),
            views.copies(
                shard -> local.replicaOfShard(shard).map(RaftReplica::pairBytes).orElse(0L)),
            backups.copies())
        .flatMap(some -> some)
        .toList();
  }

  private static Optional<CopyProgress> resharding(RaftReplica replica) {
    return replica.machine().engine() instanceof TransferringEngine engine
        ? engine
            .progress()
            .map(bytes -> new CopyProgress(CopyProgress.Kind.RESHARDING, replica.shard(), bytes))
        : Optional.empty();
  }
}
