package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.client.admin.TopInfo.Counts;
import dev.kvorum.client.admin.TopInfo.Row;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * Who has used this node in the last minute. The periods follow the wall clock, so that all nodes
 * count the same time. Thread-safe.
 */
public final class NodeUsage {
  /** For all keyspaces that don't exist: clients make up any number, and one may be a key. */
  static final String UNKNOWN_KEYSPACE = "(unknown)";

  /** For connections that are refused before a request has named its user. */
  private static final String UNKNOWN_USER = "(unknown)";

  private static final int PERIODS = 6;
  private static final long PERIOD_MILLIS = 10_000;

  private final Clock clock;
  private final Supplier<Optional<ClusterState>> cluster;
  private final Supplier<Map<Tenant, Map<String, Long>>> holdings;
  private final AtomicReferenceArray<Period> periods = new AtomicReferenceArray<>(PERIODS);
  private final UsageTable totals = new UsageTable();

  private record Period(long number, UsageTable users, UsageTable keyspaces, HotKeys keys) {
    Period(long number) {
      this(number, new UsageTable(), new UsageTable(), new HotKeys());
    }
  }

  /**
   * @param holdings the amount that each tenant has of each pool, as in {@link Row#holds}
   */
  public NodeUsage(
      Clock clock,
      Supplier<Optional<ClusterState>> cluster,
      Supplier<Map<Tenant, Map<String, Long>>> holdings) {
    this.clock = clock;
    this.cluster = cluster;
    this.holdings = holdings;
    for (int i = 0; i < PERIODS; i++) {
      periods.set(i, new Period(i));
    }
  }

  /** Empty if the cluster has none of this name. */
  Optional<Keyspace> keyspace(String name) {
    return cluster.get().flatMap(state -> state.keyspace(name));
  }

  void add(Tenant tenant, Counts counts) {
    Period period = current();
    period.users().add(tenant.user(), counts);
    period.keyspaces().add(tenant.keyspace(), counts);
    totals.add(tenant.user(), counts);
  }

  /** Says at which limit a request was refused that {@link #add} counts. */
  void addRefusal(Tenant tenant, Limit limit) {
    Period period = current();
    period.users().addRefusal(tenant.user(), limit);
    period.keyspaces().addRefusal(tenant.keyspace(), limit);
  }

  /** Counts a connection for which the node had no room as one refused request. */
  public void addRefusedConnection() {
    UsageTable users = current().users();
    users.add(UNKNOWN_USER, new Counts(1, 0, 1));
    users.addRefusal(UNKNOWN_USER, Limit.CONNECTIONS);
  }

  /** The busiest keys of the current period. */
  HotKeys hotKeys() {
    return current().keys();
  }

  /** It names all its keys, as {@code key64}. */
  public TopInfo report() {
    long now = clock.wallMillis();
    var sum = new UsageSum();
    for (int i = 0; i < PERIODS; i++) {
      Period period = periods.get(i);
      long age = now / PERIOD_MILLIS - period.number();
      if (age >= 0 && age < PERIODS) {
        period.users().rows().forEach(sum::addUser);
        period.keyspaces().rows().forEach(sum::addKeyspace);
        period.keys().rows().forEach(sum::addKey);
      }
    }
    holdings
        .get()
        .forEach(
            (tenant, holds) -> {
              String keyspace =
                  keyspace(tenant.keyspace()).map(Keyspace::name).orElse(UNKNOWN_KEYSPACE);
              sum.addUser(new Row(tenant.user(), Counts.ZERO, holds));
              sum.addKeyspace(new Row(keyspace, Counts.ZERO, holds));
            });
    long millis = (PERIODS - 1) * PERIOD_MILLIS + now % PERIOD_MILLIS;
    return sum.report((int) Math.ceilDiv(millis, 1000), List.of());
  }

  /** By user, since the node started. It forgets users that were removed. */
  public Map<String, Counts> totals() {
    cluster
        .get()
        .ifPresent(
            state ->
                totals.removeIf(name -> User.isName(name) && state.access().user(name).isEmpty()));
    return totals.counts();
  }

  private Period current() {
    long number = clock.wallMillis() / PERIOD_MILLIS;
    int index = Math.floorMod(number, PERIODS);
    Period period = periods.get(index);
    return period.number() == number
        ? period
        : periods.updateAndGet(index, old -> old.number() == number ? old : new Period(number));
  }
}
