package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import java.util.List;

/**
 * The command that stores rows of a survivor in the engine of a successor (safety rule D7). It
 * counts only as the very next page, so a repeated or late copy changes nothing. Little-endian: the
 * fields of {@link CommandCodec#cleanUp} with the number of rows, the key, the progress, the rows.
 *
 * @param fromKey the survivor's engine key at which it begins
 * @param after the progress of the shard with this page
 */
public record FillPage(byte[] fromKey, FillPosition after, List<KeyValue> rows)
    implements LogCommand.Stamped {

  public byte[] encode() {
    var out = new WireBuffer().raw(CommandCodec.fillHeader(rows.size()));
    out.bytes(fromKey).bytes(after.encode()).u32(rows.size());
    out.reserve(
        rows.stream()
            .mapToInt(row -> 2 * Integer.BYTES + row.key().length + row.value().length)
            .sum());
    rows.forEach(row -> out.bytes(row.key()).bytes(row.value()));
    return out.done();
  }

  static FillPage decode(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "a page of a survivor",
        CommandCodec.VERSION,
        in ->
            new FillPage(
                WireBuffer.bytes(in.position(CommandCodec.EXPIRE_BYTES)),
                FillPosition.decode(WireBuffer.bytes(in)),
                WireBuffer.list(
                    in, each -> new KeyValue(WireBuffer.bytes(each), WireBuffer.bytes(each)))));
  }

  /**
   * Adds the page to a batch. The shard counts as loading from its first page on, so that none of
   * its keys expires before it has them all, and their time.
   */
  void store(ShardState shard, Batch batch) {
    rows.forEach(row -> batch.put(row.key(), row.value()));
    batch.put(EngineKeys.FILL, after.encode());
    if (isFirst()) {
      ShardSettings loading = shard.settings().asLoading();
      batch.put(
          EngineKeys.SHARD,
          ShardState.begin(shard.shard(), shard.range(), shard.epoch(), loading).encode());
    }
  }

  boolean isFirst() {
    return fromKey.length == 0;
  }
}
