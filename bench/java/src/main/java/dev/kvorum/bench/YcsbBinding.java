package dev.kvorum.bench;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.Range;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Vector;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/** Lets YCSB use Kvorum. A table is a keyspace, and a record is one value. */
public final class YcsbBinding extends DB {
  /** YCSB makes a binding for each thread; an application's threads share one client. */
  private static final Kvorum KVORUM = Kvorum.fromEnvironment();

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    return call(
        () -> {
          Optional<Entry> found = KVORUM.keyspace(table).get(key);
          found.ifPresent(entry -> result.putAll(YcsbRecord.decode(entry.value(), fields)));
          return found.isPresent() ? Status.OK : Status.NOT_FOUND;
        });
  }

  @Override
  public Status scan(
      String table,
      String start,
      int count,
      @Nullable Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    return call(
        () -> {
          try (Stream<Entry> rows =
              KVORUM.keyspace(table).scan(Range.all().from(start).limit(count))) {
            rows.forEach(row -> result.add(YcsbRecord.decode(row.value(), fields)));
          }
          return Status.OK;
        });
  }

  /** Reads the record, and writes it back on the condition that it is unchanged. */
  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    Map<String, byte[]> changed = YcsbRecord.bytes(values);
    Keyspace keyspace = KVORUM.keyspace(table);
    return call(
        () -> {
          keyspace.update(
              key.getBytes(StandardCharsets.UTF_8), old -> YcsbRecord.update(old, changed));
          return Status.OK;
        });
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    return call(
        () -> {
          KVORUM.keyspace(table).put(key, YcsbRecord.encode(YcsbRecord.bytes(values)));
          return Status.OK;
        });
  }

  @Override
  public Status delete(String table, String key) {
    return call(() -> KVORUM.keyspace(table).delete(key) ? Status.OK : Status.NOT_FOUND);
  }

  /** YCSB counts a status, but ends at an exception. */
  private static Status call(Supplier<Status> operation) {
    try {
      return operation.get();
    } catch (KvorumException e) {
      System.err.println(e.getMessage());
      return Status.ERROR;
    }
  }
}
