package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.heap.TenantLedger;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.ToLongFunction;

/**
 * Orders waiters: the user that holds least, its keyspace that holds least, and there the earliest.
 * Those that hold the same take turns. Not thread-safe.
 */
final class WaitingLine<T> {

  private final TenantLedger held;
  private final SequencedMap<String, SequencedMap<Tenant, SequencedSet<T>>> byUser =
      new LinkedHashMap<>();

  WaitingLine(TenantLedger held) {
    this.held = held;
  }

  boolean isEmpty() {
    return byUser.isEmpty();
  }

  void add(Tenant tenant, T waiter) {
    byUser
        .computeIfAbsent(tenant.user(), _ -> new LinkedHashMap<>())
        .computeIfAbsent(tenant, _ -> new LinkedHashSet<>())
        .add(waiter);
  }

  /** For one that is in line. */
  void remove(Tenant tenant, T waiter) {
    var tenants = Objects.requireNonNull(byUser.get(tenant.user()));
    var waiters = Objects.requireNonNull(tenants.get(tenant));
    waiters.remove(waiter);
    if (waiters.isEmpty()) {
      tenants.remove(tenant);
    }
    if (tenants.isEmpty()) {
      byUser.remove(tenant.user());
    }
  }

  /** Of a line that isn't empty. */
  T first() {
    return least(least(byUser, held::ofUser), held::of).getFirst();
  }

  /** A tenant has had its turn, and goes behind those that hold the same. */
  void served(Tenant tenant) {
    var tenants = byUser.get(tenant.user());
    if (tenants != null) {
      byUser.putLast(tenant.user(), tenants);
      var waiters = tenants.get(tenant);
      if (waiters != null) {
        tenants.putLast(tenant, waiters);
      }
    }
  }

  private static <K, V> V least(Map<K, V> all, ToLongFunction<K> amount) {
    return Collections.min(
            all.entrySet(), Comparator.comparingLong(entry -> amount.applyAsLong(entry.getKey())))
        .getValue();
  }
}
