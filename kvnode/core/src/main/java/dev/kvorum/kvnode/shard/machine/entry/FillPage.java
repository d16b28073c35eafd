package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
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

  public boolean isFirst() {
    return fromKey.length == 0;
  }
}
