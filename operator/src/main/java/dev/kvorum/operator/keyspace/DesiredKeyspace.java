package dev.kvorum.operator.keyspace;

import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceSpec;
import dev.kvorum.operator.api.Quantities;
import dev.kvorum.operator.model.Durations;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings that a resource names, as the nodes' admin port takes them.
 *
 * @param body all settings that the resource names
 */
record DesiredKeyspace(String name, KeyspaceSettings body) {
  static final String TTL = "defaultTtl";
  static final String HISTORY = "history";

  /** The keyspace whose shards and replication factor the KVCluster sets. It can't be dropped. */
  static final String DEFAULT = "default";

  static DesiredKeyspace of(KVKeyspace keyspace) {
    KVKeyspaceSpec spec = keyspace.getSpec();
    boolean isSized = !keyspace.keyspace().equals(DEFAULT);
    return new DesiredKeyspace(
        keyspace.keyspace(),
        new KeyspaceSettings(
            Optional.ofNullable(spec.shards()).filter(_ -> isSized),
            Optional.ofNullable(spec.defaultTtl()),
            Optional.ofNullable(spec.history()),
            Optional.ofNullable(spec.historyKeeps())
                .map(keeps -> keeps.name().toLowerCase(Locale.ROOT)),
            Optional.ofNullable(spec.quota()).map(Quantities::bytes),
            Optional.ofNullable(spec.mode()).map(mode -> mode.text()),
            Optional.ofNullable(spec.engine()).map(engine -> engine.text()),
            Optional.ofNullable(spec.replicationFactor()).filter(_ -> isSized),
            Optional.ofNullable(spec.logWrites()),
            Optional.ofNullable(spec.readOnly())));
  }

  /**
   * The body of a request that makes the keyspace, or changes the current one. It names {@code
   * readOnly} only to change it: {@code false} would also end the pause of a switch that has begun
   * since the keyspace was read.
   */
  KeyspaceSettings changeOf(Optional<KeyspaceInfo> current) {
    boolean isReadOnly = current.filter(KeyspaceInfo::readOnly).isPresent();
    return new KeyspaceSettings(
        body.shards(),
        body.defaultTtl(),
        body.history(),
        body.historyKeeps(),
        body.quotaBytes(),
        body.mode(),
        body.engine(),
        body.replicationFactor(),
        body.logWrites(),
        body.readOnly().filter(wanted -> wanted != isReadOnly));
  }

  /** Whether a keyspace has all of these settings, or is on its way there. */
  boolean isMetBy(KeyspaceInfo current) {
    return isMet(body.shards(), current.shardsWanted())
        && isMet(body.defaultTtl().map(DesiredKeyspace::duration), duration(current.defaultTtl()))
        && isMet(body.history().map(DesiredKeyspace::duration), duration(current.history()))
        && isMet(body.historyKeeps(), current.historyKeeps())
        && isMet(body.quotaBytes(), current.quotaBytes())
        && isMet(body.logWrites(), current.logWrites())
        && isMet(body.readOnly(), current.readOnly())
        && isMet(body.mode(), current.mode().orElse(""))
        && isMet(body.engine(), current.engine())
        && isMet(body.replicationFactor(), current.replicationFactor());
  }

  private static <T> boolean isMet(Optional<T> wanted, T current) {
    return wanted.map(current::equals).orElse(true);
  }

  private static String duration(String text) {
    return Durations.canonical(text.replace("none", "0s"));
  }
}
