package dev.kvorum.kvnode.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.format.Row;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects lines until a request is full. */
final class ImportBatchBuilder {

  /** Many ingresses refuse a body above 1 MiB. A line that is longer goes alone. */
  static final int BODY_BYTES_MAX = 900 << 10;

  /** Of short lines: an answer then comes within seconds. */
  static final int LINES_MAX = 10_000;

  private static final JsonFactory JSON = new JsonFactory();

  private final ByteArrayOutputStream body = new ByteArrayOutputStream(BODY_BYTES_MAX);
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final List<Integer> offsets = new ArrayList<>();
  private final List<Long> numbers = new ArrayList<>();
  private final List<Integer> keyHashes = new ArrayList<>();
  private final List<Long> endsMillis = new ArrayList<>();
  private final LineKind kind;

  /** Of the request, with the TTLs that are added when it is sent. */
  private int bytes;

  ImportBatchBuilder(LineKind kind) {
    this.kind = kind;
  }

  /** Adds a line, and returns the batch before it where that is full. */
  Optional<ImportBatch> add(Row.Pair pair, int keyHash) throws IOException {
    line.reset();
    try (JsonGenerator json = JSON.createGenerator(line)) {
      json.writeStartObject();
      kind.write(json, pair);
      json.writeEndObject();
      json.writeRaw('\n');
    }
    long end = pair.lifetime() instanceof Lifetime.Until until ? until.epochMillis() : 0;
    int lineBytes = line.size() + (end == 0 ? 0 : ImportBatch.TTL_BYTES_MAX);
    boolean fits = bytes + lineBytes <= BODY_BYTES_MAX && numbers.size() < LINES_MAX;
    Optional<ImportBatch> full = fits ? Optional.empty() : take();
    offsets.add(body.size());
    numbers.add(pair.line());
    keyHashes.add(keyHash);
    endsMillis.add(end);
    bytes += lineBytes;
    line.writeTo(body);
    return full;
  }

  /** Lines that were collected since the last batch. */
  int size() {
    return numbers.size();
  }

  /** The lines collected since the last batch, if any. */
  Optional<ImportBatch> take() {
    if (numbers.isEmpty()) {
      return Optional.empty();
    }
    offsets.add(body.size());
    ImportBatch batch =
        new ImportBatch(
            body.toByteArray(),
            offsets.stream().mapToInt(Integer::intValue).toArray(),
            numbers.stream().mapToLong(Long::longValue).toArray(),
            keyHashes.stream().mapToInt(Integer::intValue).toArray(),
            endsMillis.stream().mapToLong(Long::longValue).toArray());
    body.reset();
    offsets.clear();
    numbers.clear();
    keyHashes.clear();
    endsMillis.clear();
    bytes = 0;
    return Optional.of(batch);
  }
}
