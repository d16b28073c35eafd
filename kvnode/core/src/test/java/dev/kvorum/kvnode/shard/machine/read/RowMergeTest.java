package dev.kvorum.kvnode.shard.machine.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RowMergeTest {

  private static final int SHARDS = 4;

  private final List<Engine> engines = new ArrayList<>();
  private int openCursors;
  private int pairsRead;

  @Test
  void readsAtMostOneMoreKeyOfEachShard() {
    fill(400, 1);
    ShardScan.Rows page = page(Direction.FORWARD, 10, 1 << 20, _ -> true);
    assertEquals(IntStream.range(0, 10).boxed().toList(), numbers(page));
    assertEquals(ShardScan.Rest.MORE, page.rest());
    assertTrue(pairsRead <= 10 + SHARDS, pairsRead + " pairs");
  }

  @ParameterizedTest
  @EnumSource(Direction.class)
  void holdsOneLargeValueAtATime(Direction direction) {
    fill(20, 200_000);
    ShardScan.Rows page =
        page(
            direction,
            100,
            1 << 30,
            _ -> {
              assertTrue(openCursors <= 1, openCursors + " cursors");
              return true;
            });
    List<Integer> all = IntStream.range(0, 20).boxed().toList();
    assertEquals(direction == Direction.FORWARD ? all : all.reversed(), numbers(page));
    assertTrue(page.rows().stream().allMatch(row -> row.value().length == 200_000));
    assertEquals(ShardScan.Rest.NOTHING, page.rest());
  }

  @Test
  void endsWhereThereIsNoMoreMemory() {
    fill(20, 10_000);
    var reserved = new AtomicInteger();
    ShardScan.Rows page =
        page(Direction.FORWARD, 100, 1 << 20, bytes -> reserved.addAndGet(bytes) < 25_000);
    assertEquals(List.of(0, 1, 2), numbers(page));
    assertEquals(ShardScan.Rest.MORE, page.rest());
  }

  private void fill(int keys, int valueBytes) {
    for (int shard = 0; shard < SHARDS; shard++) {
      var batch = new Batch(1);
      for (int key = shard; key < keys; key += SHARDS) {
        batch.put(
            EngineKeys.data(ByteBuffer.allocate(4).putInt(key).array()),
            new StoredValue(1, new byte[valueBytes]).encode());
      }
      engines.add(new MemoryStore().open(shard + 1));
      engines.getLast().apply(batch);
    }
  }

  private ShardScan.Rows page(Direction direction, int rows, int bytes, IntPredicate reserve) {
    var request = new ScanRequest(KeyRange.ALL, direction, Consistency.LINEARIZABLE, rows, bytes);
    ShardState state = ShardState.begin(1, HashRange.ALL, 1);
    List<ShardRows> shards =
        engines.stream()
            .map(
                engine ->
                    new ShardRows(
                        new CountingView(engine.view()),
                        state,
                        0,
                        new TreeMap<>(Arrays::compareUnsigned),
                        () -> 0,
                        request))
            .toList();
    ShardScan page = RowMerge.page(shards, request, reserve);
    shards.forEach(ShardRows::close);
    assertEquals(0, openCursors);
    return (ShardScan.Rows) page;
  }

  private static List<Integer> numbers(ShardScan.Rows page) {
    return page.rows().stream().map(row -> ByteBuffer.wrap(row.key()).getInt()).toList();
  }

  private final class CountingView implements View {
    private final View view;

    CountingView(View view) {
      this.view = view;
    }

    @Override
    public long appliedIndex() {
      return view.appliedIndex();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return view.get(key);
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      Cursor cursor = view.scan(range, direction);
      openCursors++;
      return new Cursor() {
        @Override
        public boolean hasNext() {
          return cursor.hasNext();
        }

        @Override
        public KeyValue next() {
          pairsRead++;
          return cursor.next();
        }

        @Override
        public void close() {
          openCursors--;
          cursor.close();
        }
      };
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
