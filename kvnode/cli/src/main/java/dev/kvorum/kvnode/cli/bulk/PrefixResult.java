package dev.kvorum.kvnode.cli.bulk;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.text.PrintableText;
import java.nio.charset.StandardCharsets;

/** What the copy of a prefix has done, or would do. */
public final class PrefixResult {

  private final PrefixCopy copy;
  private final LiveKeyspace keyspace;
  private final PrefixWriter.Counts counts;

  PrefixResult(PrefixCopy copy, LiveKeyspace keyspace, PrefixWriter.Counts counts) {
    this.copy = copy;
    this.keyspace = keyspace;
    this.counts = counts;
  }

  /** Whether the point has no key with the prefix. */
  public boolean isEmpty() {
    return counts.missing() + counts.existing() + counts.expired() == 0;
  }

  /**
   * @param point as {@code backup 20261229T020000Z-5f0c}
   */
  public String text(String point) {
    String existing =
        counts.existing()
            + (copy.overwrites() ? " of them over existing keys, " : " existing left alone, ");
    return "prefix %s of keyspace %s %s restored: %d written, %s%d expired, from %s"
        .formatted(
            PrintableText.escaped(new String(copy.prefix(), StandardCharsets.UTF_8)),
            keyspace.name(),
            copy.isDryRun() ? "would be" : "is",
            written(),
            knowsExisting() ? existing : "",
            counts.expired(),
            point);
  }

  public ObjectNode json() {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("keyspace", keyspace.name())
            .put("dryRun", copy.isDryRun())
            .put("written", written());
    if (knowsExisting()) {
      json.put("existing", counts.existing());
    }
    return json.put("expired", counts.expired());
  }

  private long written() {
    return counts.missing() + (copy.overwrites() ? counts.existing() : 0);
  }

  /** A leaderless put doesn't tell whether its key existed. */
  private boolean knowsExisting() {
    return copy.isDryRun() || !keyspace.isLeaderless();
  }
}
