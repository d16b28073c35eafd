package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.compare.ComparisonRequest.ReadPage;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads one page of a view. It has the pairs that all replicas have alike at one index, expired
 * ones too. Pairs that the shard has split off are left out, and don't count for the page's size:
 * each replica removes them at its own pace.
 */
final class ComparedPage {
  /** All replicas read at the same moment, and requests wait for the processor meanwhile. */
  static final int PAIRS_MAX = 1024;

  private static final StepSize BYTES_MAX = new StepSize("bytes of a compared page", 1 << 20, 32);
  private static final byte[] NO_KEY = {};

  private final View view;
  private final ReadPage request;
  private final MessageDigest digest = Sha256.newDigest();
  private final ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);

  ComparedPage(View view, ReadPage request) {
    this.view = view;
    this.request = request;
  }

  /** Besides the engine, a damaged key or state may throw. */
  ComparisonReply read(Clock clock) {
    return request.listed() ? pairs() : checksum(clock);
  }

  private ComparisonReply.Page checksum(Clock clock) {
    long begun = clock.nanos();
    byte[] next = scan(this::add).map(KeyValue::key).orElse(NO_KEY);
    return new ComparisonReply.Page(digest.digest(next), next, clock.nanos() - begun);
  }

  private ComparisonReply.Pairs pairs() {
    List<ComparisonReply.Pair> pairs = new ArrayList<>();
    Consumer<KeyValue> list =
        pair -> {
          add(pair);
          int length = Math.min(pair.key().length, EngineKeys.DESCRIBED_BYTES_MAX);
          long hash = ByteBuffer.wrap(digest.digest()).getLong();
          pairs.add(new ComparisonReply.Pair(Arrays.copyOf(pair.key(), length), hash));
        };
    scan(list).ifPresent(list);
    return new ComparisonReply.Pairs(pairs);
  }

  private void add(KeyValue pair) {
    digest.update(lengths.clear().putInt(pair.key().length).putInt(pair.value().length).array());
    digest.update(pair.key());
    digest.update(pair.value());
  }

  /** Returns the first pair of the next page. */
  private Optional<KeyValue> scan(Consumer<KeyValue> each) {
    HashRange range =
        view.get(EngineKeys.SHARD)
            .map(ShardState::decode)
            .orElseThrow(() -> new IllegalArgumentException("the shard's state is missing"))
            .range();
    int count = 0;
    long bytes = 0;
    int bytesMax = BYTES_MAX.get();
    try (Cursor pairs = view.scan(new KeyRange(request.from(), NO_KEY), Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        if (RowKind.belongsTo(range, pair.key())) {
          if (count++ == request.pairsMax() || bytes >= bytesMax) {
            return Optional.of(pair);
          }
          bytes += pair.key().length + pair.value().length;
          each.accept(pair);
        }
      }
    }
    return Optional.empty();
  }
}
