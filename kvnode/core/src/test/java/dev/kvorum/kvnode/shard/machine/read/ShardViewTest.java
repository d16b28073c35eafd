package dev.kvorum.kvnode.shard.machine.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.LineageModel;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.ShardState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A view that nobody closes keeps a failed store from being opened again. */
class ShardViewTest {

  private int openViews;
  private int reads;
  private int soundReads = Integer.MAX_VALUE;

  @Test
  void closesTheViewOfTheEngineWhicheverReadFails() {
    KeyValueMachine machine =
        new LineageModel().begin(ShardState.begin(1, HashRange.ALL, 1), new FailingEngine());
    new ScriptedLog(machine).applyAll(ScriptedLog.put("key", "value"));
    reads = 0;
    try (ShardView _ = ShardView.of(machine).orElseThrow()) {
      assertEquals(1, openViews);
    }
    int allReads = reads;
    assertTrue(allReads > 0);

    for (soundReads = 0; soundReads < allReads; soundReads++) {
      reads = 0;
      assertThrows(EngineException.class, () -> ShardView.of(machine));
      assertEquals(0, openViews, "open views after " + soundReads + " sound reads");
    }
  }

  private final class FailingEngine extends DelegatingEngine {
    FailingEngine() {
      super(new MemoryStore().open(1));
    }

    @Override
    public View view() {
      openViews++;
      return new FailingView(super.view());
    }
  }

  private final class FailingView implements View {
    private final View view;

    FailingView(View view) {
      this.view = view;
    }

    private View unlessDamaged() {
      if (reads++ >= soundReads) {
        throw new EngineException(EngineException.Reason.DAMAGED, "a file is damaged");
      }
      return view;
    }

    @Override
    public long appliedIndex() {
      return unlessDamaged().appliedIndex();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return unlessDamaged().get(key);
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      return unlessDamaged().scan(range, direction);
    }

    @Override
    public void close() {
      openViews--;
      view.close();
    }
  }
}
