package dev.kvorum.kvnode.cli.bulk;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.format.Row;
import java.io.IOException;

/** What the line of a batch does with a row. */
enum LineKind {
  PUT,
  PUT_IF_ABSENT,
  /** Writes nothing. */
  CHECK_ABSENT;

  /** Writes the members of the JSON object that is open. */
  void write(JsonGenerator json, Row.Pair pair) throws IOException {
    pair.key().write(json, "key");
    if (this != PUT) {
      json.writeStringField("ifNoneMatch", "*");
    }
    if (this == CHECK_ABSENT) {
      json.writeStringField("op", "check");
      return;
    }
    pair.value().write(json, "value");
    if (pair.lifetime() instanceof Lifetime.For) { // ImportBatch adds what is left of a fixed end
      pair.lifetime().write(json);
    }
  }
}
