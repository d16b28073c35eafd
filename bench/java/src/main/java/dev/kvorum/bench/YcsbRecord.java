package dev.kvorum.bench;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;

/** The fields of a record in one value: each name and content follows its length. */
final class YcsbRecord {
  private YcsbRecord() {}

  /** YCSB's iterators can be read only once. */
  static Map<String, byte[]> bytes(Map<String, ByteIterator> values) {
    Map<String, byte[]> fields = new HashMap<>();
    values.forEach((name, content) -> fields.put(name, content.toArray()));
    return fields;
  }

  static byte[] encode(Map<String, byte[]> fields) {
    int size = 0;
    for (Map.Entry<String, byte[]> field : fields.entrySet()) {
      size += 2 * Integer.BYTES + utf8(field.getKey()).length + field.getValue().length;
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    fields.forEach(
        (name, content) ->
            out.putInt(utf8(name).length).put(utf8(name)).putInt(content.length).put(content));
    return out.array();
  }

  static byte[] update(Optional<byte[]> old, Map<String, byte[]> changed) {
    Map<String, byte[]> fields = fields(old.orElse(new byte[0]));
    fields.putAll(changed);
    return encode(fields);
  }

  /**
   * @param wanted null for all fields
   */
  static HashMap<String, ByteIterator> decode(byte[] value, @Nullable Set<String> wanted) {
    var record = new HashMap<String, ByteIterator>();
    fields(value)
        .forEach(
            (name, content) -> {
              if (wanted == null || wanted.contains(name)) {
                record.put(name, new ByteArrayByteIterator(content));
              }
            });
    return record;
  }

  private static Map<String, byte[]> fields(byte[] value) {
    Map<String, byte[]> fields = new HashMap<>();
    for (ByteBuffer in = ByteBuffer.wrap(value); in.hasRemaining(); ) {
      fields.put(new String(next(in), StandardCharsets.UTF_8), next(in));
    }
    return fields;
  }

  private static byte[] next(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }

  private static byte[] utf8(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }
}
