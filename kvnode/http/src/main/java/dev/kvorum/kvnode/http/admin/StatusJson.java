package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.map.ReplicaLimit;
import dev.kvorum.kvnode.shard.route.NodeControl.Node;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ReplicaStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Storage;
import dev.kvorum.kvnode.shard.route.NodeControl.Sweep;
import dev.kvorum.kvnode.tls.LiveTls;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Describes a node's status. */
final class StatusJson {
  private StatusJson() {}

  static StatusInfo of(NodeStatus status, HttpOptions options) {
    return new StatusInfo(
        status.clusterId(),
        Labels.id(status.nodeId()),
        status.name(),
        Labels.phase(status.phase()),
        status.detail(),
        status.version(),
        storage(status.storage()),
        status.nodes().stream().map(StatusJson::node).toList(),
        status.shards().stream().map(StatusJson::shard).toList(),
        Optional.of(ReplicaLimit.of(options.heap()).replicasMax()),
        security(options.security()));
  }

  private static StatusInfo.Security security(HttpSecurity security) {
    Optional<LiveTls> tls = security.certificates();
    var status = tls.map(LiveTls::status);
    return new StatusInfo.Security(
        tls.map(own -> Labels.word(own.mode())).orElse("off"),
        security.requiresTlsOfClients() ? "required" : "optional",
        Labels.word(security.access()),
        status.map(own -> new StatusInfo.Certificate(own.serial(), own.notAfter().toString())),
        status.flatMap(own -> own.problem()));
  }

  private static StatusInfo.Storage storage(Storage storage) {
    return new StatusInfo.Storage(
        storage.engine(),
        storage.sync(),
        storage.walBytes(),
        storage.freeBytes(),
        storage.sizeBytes(),
        storage.empty(),
        storage.writable());
  }

  private static StatusInfo.Node node(Node node) {
    return new StatusInfo.Node(
        Labels.id(node.id()), node.ordinal(), node.address(), node.reachable());
  }

  private static StatusInfo.Shard shard(ShardStatus shard) {
    Map<String, Long> lags = new TreeMap<>();
    shard.lagByNode().forEach((node, lag) -> lags.put(Labels.id(node), lag));
    return new StatusInfo.Shard(
        Labels.id(shard.id()),
        shard.keyspace(),
        shard.hashFrom(),
        shard.hashTo(),
        shard.epoch(),
        Optional.of("leaderless").filter(_ -> shard.isLeaderless()),
        shard.leaderNode().map(Labels::id),
        shard.nodes().stream().map(Labels::id).toList(),
        shard.local().map(StatusJson::local),
        lags,
        shard.spareVoters().stream().boxed().findFirst());
  }

  private static StatusInfo.Replica local(ReplicaStatus local) {
    return new StatusInfo.Replica(
        local.sweep().map(StatusJson::sweep),
        Labels.id(local.replica()),
        local.role(),
        local.term(),
        local.commit(),
        local.applied(),
        local.last(),
        local.logBytes(),
        local.engineBytes(),
        local.queued(),
        local.quiet());
  }

  private static StatusInfo.Sweep sweep(Sweep sweep) {
    return new StatusInfo.Sweep(
        sweep.isCurrent(), sweep.ageMillis().stream().boxed().findFirst(), sweep.deletions());
  }
}
