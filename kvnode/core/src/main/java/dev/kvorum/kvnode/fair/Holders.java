package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.heap.TenantLedger;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Knows what each requester holds of a pool, and from whom it may be taken. Not thread-safe. */
final class Holders {

  record Holding(Requester requester, long amount) {}

  private final TenantLedger held;
  private final Map<Requester, Long> amounts = new LinkedHashMap<>();

  Holders(TenantLedger held) {
    this.held = held;
  }

  /** A negative amount is given back. */
  void add(Requester requester, long amount) {
    held.add(requester.tenant(), amount);
    if (amounts.merge(requester, amount, Long::sum) == 0) {
      amounts.remove(requester);
    }
  }

  long of(Requester requester) {
    return amounts.getOrDefault(requester, 0L);
  }

  /** Those of the heaviest user come first, and among them the oldest. */
  List<Holding> thatOutweigh(Tenant light) {
    if (!held.isOutweighed(light)) {
      return List.of();
    }
    return all()
        .filter(each -> held.outweighs(each.requester().tenant(), light))
        .filter(each -> !held.isUserOutweighed(each.requester().tenant().user()))
        .sorted(Comparator.comparingLong(each -> -held.ofUser(each.requester().tenant().user())))
        .toList();
  }

  /**
   * The tenant's holdings whose clients may be silent, the oldest first. The node's own tenant has
   * none: a backup may pause while it stores a page.
   */
  List<Holding> thatMayBeSilent(Tenant tenant) {
    if (tenant.equals(Requester.NODE.tenant())) {
      return List.of();
    }
    return all()
        .filter(each -> each.requester().tenant().equals(tenant))
        .filter(each -> each.requester().client().mayBeSilent())
        .toList();
  }

  private Stream<Holding> all() {
    return amounts.entrySet().stream().map(entry -> new Holding(entry.getKey(), entry.getValue()));
  }
}
