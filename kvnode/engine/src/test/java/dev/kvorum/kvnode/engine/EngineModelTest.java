package dev.kvorum.kvnode.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random operations on an engine and on its model and compares them. After a crash the engine
 * must match a state in the model's history.
 */
@Tag("slow")
class EngineModelTest {

  private static final int STEPS = 4_000;
  private static final long REPLICA = 3;

  private record Pinned(View view, EngineModel twin) {}

  @TempDir private Path directory;
  private SplittableRandom random;
  private EngineSubject kind;
  private EngineStore store;
  private Engine engine;
  private byte[] temporary = {1};
  private EngineModel engineModel = new EngineModel();
  private final Map<Long, EngineModel> history = new HashMap<>();
  private final List<Pinned> pinned = new ArrayList<>();

  @ParameterizedTest
  @MethodSource("dev.kvorum.kvnode.engine.EngineSubjects#busy")
  void behavesLikeTheModel(EngineSubject kind) {
    this.kind = kind;
    random = EngineSeeds.random("EngineModelTest " + kind);
    store = kind.open(directory);
    engine = store.open(REPLICA);
    history.put(0L, new EngineModel());
    for (int step = 0; step < STEPS; step++) {
      step();
    }
    releaseAll();
    store.close();
  }

  private void step() {
    int dice = random.nextInt(1000);
    if (dice < 600) {
      apply();
    } else if (dice < 800) {
      read();
    } else if (dice < 900) {
      scan();
    } else if (dice < 940) {
      pinned.add(new Pinned(engine.view(), engineModel.copy()));
    } else if (dice < 970) {
      release();
    } else if (dice < 985) {
      engine.flush();
    } else if (dice < 990) {
      restore();
    } else if (dice < 995) {
      reopen();
    } else {
      crash();
    }
  }

  private void apply() {
    var batch = new Batch(engineModel.appliedIndex() + random.nextInt(1, 3));
    byte[] key = random.nextBoolean() ? temporary : EngineSeeds.key(random);
    if (engineModel.get(key).isPresent()) {
      batch.delete(key);
    } else if (random.nextBoolean()) {
      temporary = key;
      batch.putTemporary(key, key);
    }
    EngineSeeds.batch(random, 0).changes().forEach(batch::add);
    engine.apply(batch);
    engineModel.apply(batch);
    remember();
  }

  private void read() {
    byte[] key = EngineSeeds.key(random);
    assertEquals(engineModel.appliedIndex(), engine.appliedIndex());
    assertArrayEquals(engineModel.get(key).orElse(null), engine.get(key).orElse(null));
  }

  private void scan() {
    Direction direction = Direction.values()[random.nextInt(2)];
    KeyRange range =
        random.nextBoolean()
            ? new KeyRange(EngineSeeds.key(random), EngineSeeds.key(random))
            : KeyRange.prefix(EngineSeeds.key(random));
    try (View view = engine.view()) {
      engineModel.assertSame(view, range, direction);
    }
  }

  private void release() {
    if (!pinned.isEmpty()) {
      Pinned oldest = pinned.removeFirst();
      oldest.twin().assertSame(oldest.view());
      oldest.view().close();
    }
  }

  private void releaseAll() {
    while (!pinned.isEmpty()) {
      release();
    }
  }

  private void restore() {
    EngineModel source = new EngineModel();
    source.apply(EngineSeeds.batch(random, 0));
    List<KeyValue> pairs = source.scan(KeyRange.ALL, Direction.FORWARD);
    long index = engineModel.appliedIndex() + 10;
    engine.restore(pairs.iterator(), index);
    engineModel.restore(pairs.iterator(), index);
    if (engine.durableIndex() > 0) {
      history.clear();
    }
    remember();
  }

  private void reopen() {
    releaseAll();
    long durable = engine.durableIndex();
    engine.close();
    engine = store.open(REPLICA);
    resetModelToRecoveredState(durable);
  }

  private void crash() {
    releaseAll();
    long durable = engine.durableIndex();
    kind.crash(store);
    store = kind.open(directory);
    engine = store.open(REPLICA);
    assertEquals(engine.appliedIndex(), engine.durableIndex());
    resetModelToRecoveredState(durable);
  }

  private void resetModelToRecoveredState(long durable) {
    assertTrue(
        engine.appliedIndex() >= durable,
        engine.appliedIndex() + " is below the durable " + durable);
    engineModel = history.get(engine.appliedIndex()).copy();
    try (View view = engine.view()) {
      engineModel.assertSame(view);
    }
  }

  private void remember() {
    history.put(engineModel.appliedIndex(), engineModel.copy());
  }
}
