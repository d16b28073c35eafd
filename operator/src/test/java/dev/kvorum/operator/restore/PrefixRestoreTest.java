package dev.kvorum.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.api.KVUserSpec;
import dev.kvorum.operator.backup.JobState;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PrefixRestoreTest {

  @Test
  void theJobGetsNoTextOfItsAuthorAndOnlyTheRightsThatItNeeds() {
    var dry = new PrefixRestore(restore("prefix: $(KEY), into: copy, dryRun: true").getSpec());
    assertEquals(List.of("--prefix64=JChLRVkp", "--dry-run"), dry.arguments());
    assertEquals(user("copy", "$(KEY)", KVUserSpec.KeyRight.READ), dry.user("job"));

    var wide = new PrefixRestore(restore("prefix: " + "😀".repeat(70)).getSpec());
    assertEquals(user("orders", "😀".repeat(64), KVUserSpec.KeyRight.WRITE), wide.user("job"));
  }

  @Test
  void theStatusHasTheCountsAndWarningsOfTheJob() throws IOException {
    KVRestore restore = restore("prefix: open/");
    JsonNode result =
        Serialization.unmarshal(
            "---\n{written: 3, existing: 2, expired: 1, atMillis: 5000, backups: [b], warnings: [older]}",
            JsonNode.class);

    RestoreState state =
        new RestoreOutcome(restore, null, Optional.empty())
            .of(new JobState.Complete(Instant.EPOCH, result));

    assertEquals(
        "prefix open/ of keyspace orders is restored from the point of 1970-01-01T00:00:05Z: 3 written, 2 existing left alone, 1 expired. Warning: older",
        state.message());
    assertTrue(state.isWarning());
    KVRestoreStatus status = state.asStatusOf(restore, Instant.EPOCH);
    assertEquals(new KVRestoreStatus.PrefixKeys(3L, 2L, 1L), status.prefixKeys());
    assertEquals(List.of("older"), status.warnings());
    assertEquals("b", status.backup());
  }

  private static KVUserSpec user(String keyspace, String prefix, KVUserSpec.KeyRight right) {
    return new KVUserSpec(
        "kv",
        "job",
        List.of(new KVUserSpec.Grant(keyspace, prefix, List.of(right))),
        KVUserSpec.AdminRight.VIEW);
  }

  private static KVRestore restore(String more) {
    return Serialization.unmarshal(
        """
 metadata: {name: undo, uid: abcdefabcdef, generation: 1}
 spec: {cluster: kv, before: '2026-12-29T14:03:00Z', keyspace: orders, %s}
 """
            .formatted(more),
        KVRestore.class);
  }
}
