package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.KVRestoreSpec.Salvage;
import dev.kvorum.operator.api.RestoreSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class InitialSalvageTest {

  @Test
  void theKVRestoreGetsTheOtherSalvagesAndTheDecisionsOfRestoreFrom() {
    var source = new RestoreSource("b", null, null, null, new Salvage("c,a", true, List.of("b")));
    assertEquals(new Salvage("b,c", true, List.of("b")), InitialRestore.salvage(source, "a"));
  }
}
