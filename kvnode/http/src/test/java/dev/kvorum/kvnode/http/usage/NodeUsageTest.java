package dev.kvorum.kvnode.http.usage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.client.admin.TopInfo.Counts;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.text.Base64Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeUsageTest {
  private static final Counts ONE = new Counts(1, 10, 0);

  private final FakeClock clock = new FakeClock();
  private final Map<Tenant, Map<String, Long>> holdings = new HashMap<>();
  private final NodeUsage usage = new NodeUsage(clock, Optional::empty, () -> holdings);

  @Test
  void aKeyWithTwoPercentOfTheLoadStandsOutAndNamesStayBounded() {
    for (int i = 0; i < 100_000; i++) {
      usage.add(new Tenant("user" + i, "default"), ONE);
      usage.hotKeys().add("default", (i % 50 == 49 ? "hot" : "key" + i).getBytes(UTF_8), ONE);
    }
    TopInfo report = usage.report();
    TopInfo.KeyRow first = report.keys().getFirst();
    assertEquals(Optional.of(Base64Text.of("hot".getBytes(UTF_8))), first.key64());
    assertTrue(
        first.counts().requests() > 1900 && first.counts().requests() <= 2000, first::toString);
    assertEquals(UsageTable.NAMES_MAX + 1, report.users().size());
    assertEquals(100_000, report.users().stream().mapToLong(row -> row.counts().requests()).sum());
  }

  @Test
  void onlyTheLastMinuteCounts() {
    for (int i = 0; i < 20; i++) {
      clock.passMillis(10_000);
      usage.add(new Tenant("shop", "default"), ONE);
    }
    assertEquals(new Counts(6, 60, 0), usage.report().users().getFirst().counts());
  }

  @Test
  void aUserWithoutRequestsShowsWhatItHolds() {
    holdings.put(new Tenant("shop", "a"), Map.of("watches", 2L));
    holdings.put(new Tenant("shop", "b"), Map.of("watches", 3L));
    assertEquals(
        List.of(new TopInfo.Row("shop", Counts.ZERO, Map.of("watches", 5L))),
        usage.report().users());
  }
}
