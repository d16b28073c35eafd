package dev.kvorum.operator.restore;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVRestoreSpec.KeyspaceId;
import dev.kvorum.operator.api.KVRestoreSpec.Replacement;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestoreOutcomeTest {

  @Test
  void adviceHasTheIdsOfAFewKeyspacesAndPointsToTheStatusForMore() {
    assertTrue(advice(4).endsWith("{name: k3, id: \"3\"}]}'"), advice(4));
    assertTrue(advice(64).contains("status.replace"), advice(64));
    assertFalse(advice(64).contains("k0"), advice(64));
  }

  private static String advice(int keyspaces) {
    var ids = IntStream.range(0, keyspaces).mapToObj(id -> new KeyspaceId("k" + id, "" + id));
    return RestoreOutcome.advice(new Replacement("cluster", ids.toList()));
  }
}
