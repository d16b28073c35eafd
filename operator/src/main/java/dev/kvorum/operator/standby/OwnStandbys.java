package dev.kvorum.operator.standby;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVStandbySpec;
import dev.kvorum.operator.api.KVStandbyStatus;
import java.util.List;
import java.util.Optional;

/**
 * The standbys of a cluster that have the keyspace names of a resource.
 *
 * @param all oldest first, with those that were promoted and still serve
 */
record OwnStandbys(KVStandby resource, List<StandbyInfo> all) {

  static OwnStandbys of(KVStandby resource, List<StandbyInfo> ofCluster) {
    return new OwnStandbys(
        resource,
        ofCluster.stream()
            .filter(each -> each.name().equals(resource.keyspace()))
            .filter(each -> each.source().name().equals(resource.getSpec().keyspace()))
            .toList());
  }

  /** Those that are not promoted. */
  List<StandbyInfo> waiting() {
    return all.stream().filter(each -> !each.isPromoted()).toList();
  }

  /** The standby that the copier works on. */
  Optional<StandbyInfo> newest() {
    return waiting().reversed().stream().findFirst();
  }

  Optional<StandbyInfo> waitingWithId(String id) {
    return waiting().stream().filter(each -> each.id().equals(id)).findFirst();
  }

  Optional<StandbyInfo> anyPromoted() {
    return all.stream().filter(StandbyInfo::isPromoted).findFirst();
  }

  /**
   * The resource's standby, if that was promoted. A keyspace that the resource has never known may
   * be from an earlier move, and the new standby is then to replace it.
   */
  Optional<StandbyInfo> promoted() {
    return anyPromoted().filter(found -> isInStatus(found) || isInAction(found));
  }

  /** Whether the resource has seen this standby before. */
  boolean isInStatus(StandbyInfo standby) {
    KVStandbyStatus status = resource.getStatus();
    return status != null
        && (standby.id().equals(status.id())
            || (status.olderIds() != null && status.olderIds().contains(standby.id())));
  }

  private boolean isInAction(StandbyInfo standby) {
    KVStandbySpec spec = resource.getSpec();
    return spec.action() != null
        && standby.id().equals(spec.action().id().toString())
        && !spec.action().id().equals(spec.replaceKeyspace());
  }
}
