package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.EngineSeeds;
import dev.kvorum.kvnode.engine.KeyValue;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Divides pairs into three shares, as in a real replica: by the hash of the key or, for named keys,
 * by the value.
 */
enum KeyShares {
  OWN,
  TRANSFERRED,
  SOURCES;

  private static final byte HASHED = 1;
  private static final byte NAMED = 2;
  private static final int NAMES = 40;

  static final Predicate<KeyValue> IS_TRANSFERRED = pair -> of(pair) == TRANSFERRED;

  static KeyShares of(KeyValue pair) {
    int hash =
        pair.key()[0] == NAMED ? pair.value()[0] : Math.floorMod(Arrays.hashCode(pair.key()), 3);
    return values()[hash];
  }

  KeyValue random(SplittableRandom random) {
    while (true) {
      KeyValue pair = random.nextInt(4) == 0 ? named(random) : hashed(random);
      if (of(pair) == this) {
        return pair;
      }
    }
  }

  static boolean isNamed(byte[] key) {
    return key[0] == NAMED;
  }

  private KeyValue named(SplittableRandom random) {
    byte[] value = new byte[1 + random.nextInt(9)];
    random.nextBytes(value);
    value[0] = (byte) ordinal();
    return new KeyValue(new byte[] {NAMED, (byte) random.nextInt(NAMES)}, value);
  }

  private static KeyValue hashed(SplittableRandom random) {
    byte[] key = SpacedEngine.spaced(EngineSeeds.key(random));
    key[0] = HASHED;
    return new KeyValue(key, EngineSeeds.value(random));
  }

  /** A batch of mostly puts, and some deletions. Named keys are only deleted if they exist. */
  static Batch batch(SplittableRandom random, long index, Predicate<KeyValue> allowed, int most) {
    Batch batch = new Batch(index);
    for (int change = random.nextInt(most + 1); change > 0; change--) {
      KeyValue pair = values()[random.nextInt(3)].random(random);
      if (allowed.test(pair)) {
        if (random.nextInt(5) < 2) {
          batch.delete(pair.key());
        } else {
          batch.put(pair.key(), pair.value());
        }
      }
    }
    return batch;
  }
}
