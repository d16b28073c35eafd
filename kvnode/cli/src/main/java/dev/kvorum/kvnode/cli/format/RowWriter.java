package dev.kvorum.kvnode.cli.format;

import dev.kvorum.client.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/** Writes rows that {@link InputFile} reads. Closing it leaves the stream open. */
public interface RowWriter extends Closeable {

  default void write(Entry entry) throws IOException {
    write(entry, entry.ttl());
  }

  /** Writes the entry with this TTL in place of its own. */
  void write(Entry entry, Optional<Duration> ttl) throws IOException;

  /** How many rows so far had a TTL for which the format has no place. */
  default long ttlsLeftOut() {
    return 0;
  }

  static RowWriter open(FileFormat format, OutputStream out) throws IOException {
    return switch (format) {
      case NDJSON -> new JsonRowWriter(out);
      case CSV -> new TableRowWriter(out, ',');
      case TSV -> new TableRowWriter(out, '\t');
    };
  }
}
