package dev.kvorum.kvnode.heap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HeapBudgetTest {
  private final HeapBudget budget = new HeapBudget(10_000);

  @Test
  void allSharesTogetherGetTheBudgetAndNoMore() {
    long reserved = 0;
    for (HeapShare share : HeapShare.values()) {
      while (budget.account(share).tryReserve(1)) {
        reserved++;
      }
    }
    assertEquals(10_000, reserved);
  }

  @ParameterizedTest
  @EnumSource
  void aShareAloneGetsItsLimit(HeapShare share) {
    HeapAccount account = budget.account(share);
    assertTrue(account.tryReserve(account.limitBytes()));
    assertFalse(account.tryReserve(1));
  }

  @Test
  void anOverdrawnShareLeavesOthersTheirGuaranteeAndTheRestOnceItShrinks() {
    HeapAccount requests = budget.account(HeapShare.REQUESTS);
    budget.account(HeapShare.MEMORY_ENGINE).add(20_000);
    assertEquals(requests.guaranteedBytes(), requests.freeBytes());

    budget.account(HeapShare.MEMORY_ENGINE).release(20_000);
    assertEquals(requests.limitBytes(), requests.freeBytes());
  }
}
