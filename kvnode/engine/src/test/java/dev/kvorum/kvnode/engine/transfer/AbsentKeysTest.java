package dev.kvorum.kvnode.engine.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineSeeds;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AbsentKeysTest {

  /** With few keys nothing is scanned, and with large values the scan ends early. */
  @ParameterizedTest
  @EnumSource
  void itFindsExactlyTheKeysThatTheViewLacks(EngineUnderTest kind, @TempDir Path directory) {
    SplittableRandom random = EngineSeeds.random("AbsentKeysTest " + kind);
    try (EngineStore store = kind.open(directory)) {
      Engine engine = store.open(1);
      for (int round = 1; round <= 40; round++) {
        int generation = round % 3;
        UnaryOperator<byte[]> keyInView =
            generation == 0 ? key -> key : key -> LocalKeys.tombstone(generation, key);
        byte[] value = new byte[random.nextBoolean() ? 0 : random.nextInt(2_000)];
        double askedShare = random.nextDouble();
        double storedShare = random.nextDouble();
        var batch = new Batch(round);
        List<KeyValue> asked = new ArrayList<>();
        List<KeyValue> absent = new ArrayList<>();
        for (int number = 0; number < 600; number++) {
          var pair = new KeyValue(ByteBuffer.allocate(4).putInt(number).array(), value);
          boolean isStored = random.nextDouble() < storedShare;
          byte[] key = keyInView.apply(pair.key());
          batch.add(isStored ? new Batch.Put(key, value) : new Batch.Delete(key));
          if (random.nextDouble() < askedShare) {
            asked.add(pair);
            if (!isStored) {
              absent.add(pair);
            }
          }
        }
        engine.apply(batch);
        if (random.nextBoolean()) {
          engine.flush();
        }
        try (View view = engine.view()) {
          assertEquals(absent, AbsentKeys.among(asked, keyInView, view), "round " + round);
        }
      }
    }
  }
}
