package dev.kvorum.kvnode.heap;

import dev.kvorum.kvnode.access.Tenant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What each tenant holds of one thing. It has no entry for one that holds nothing. Thread-safe. */
public final class TenantLedger {

  /** With less, two tenants that hold about the same would keep taking from each other. */
  private static final int OUTWEIGHING_FACTOR = 2;

  private final String name;
  private final Set<TenantLedger> inUse;
  private final Map<String, OfUser> users = new HashMap<>();

  private static final class OfUser {
    final Map<String, Long> keyspaces = new HashMap<>();
    long total;
  }

  /**
   * @param inUse has this ledger while it has entries
   */
  TenantLedger(String name, Set<TenantLedger> inUse) {
    this.name = name;
    this.inUse = inUse;
  }

  /** A ledger that {@link HeapBudget#holdings} doesn't show. */
  public static TenantLedger unlisted() {
    return new TenantLedger("", new HashSet<>());
  }

  /** A negative amount is given back. */
  public synchronized void add(Tenant tenant, long amount) {
    if (amount == 0) {
      return;
    }
    if (users.isEmpty()) {
      inUse.add(this);
    }
    OfUser user = users.computeIfAbsent(tenant.user(), _ -> new OfUser());
    user.total += amount;
    if (user.keyspaces.merge(tenant.keyspace(), amount, Long::sum) == 0) {
      user.keyspaces.remove(tenant.keyspace());
    }
    if (user.keyspaces.isEmpty()) {
      users.remove(tenant.user());
    }
    if (users.isEmpty()) {
      inUse.remove(this);
    }
  }

  public synchronized long of(Tenant tenant) {
    OfUser user = users.get(tenant.user());
    return user == null ? 0 : user.keyspaces.getOrDefault(tenant.keyspace(), 0L);
  }

  /** In all keyspaces together. */
  public synchronized long ofUser(String userName) {
    OfUser user = users.get(userName);
    return user == null ? 0 : user.total;
  }

  /**
   * Whether a tenant holds over twice as much as another. Two users are compared by all their
   * keyspaces, so a user gains nothing from having many.
   */
  public synchronized boolean outweighs(Tenant heavy, Tenant light) {
    return heavy.user().equals(light.user())
        ? of(heavy) > OUTWEIGHING_FACTOR * of(light)
        : ofUser(heavy.user()) > OUTWEIGHING_FACTOR * ofUser(light.user());
  }

  /** Whether any tenant {@link #outweighs} this one. */
  public synchronized boolean isOutweighed(Tenant tenant) {
    OfUser user = users.get(tenant.user());
    return isUserOutweighed(tenant.user())
        || (user != null
            && Collections.max(user.keyspaces.values()) > OUTWEIGHING_FACTOR * of(tenant));
  }

  public synchronized boolean isUserOutweighed(String userName) {
    long own = ofUser(userName);
    return users.values().stream().anyMatch(other -> other.total > OUTWEIGHING_FACTOR * own);
  }

  synchronized void addTo(Map<Tenant, Map<String, Long>> holdings) {
    users.forEach(
        (userName, user) ->
            user.keyspaces.forEach(
                (keyspace, amount) ->
                    holdings
                        .computeIfAbsent(new Tenant(userName, keyspace), _ -> new TreeMap<>())
                        .merge(name, amount, Long::sum)));
  }
}
