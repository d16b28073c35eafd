package dev.kvorum.operator.restore;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreSpec;
import dev.kvorum.operator.api.KVRestoreStatus.PrefixKeys;
import dev.kvorum.operator.api.KVUserSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A restore that copies a prefix into a live keyspace. The cluster keeps no record of it, so only
 * its Job knows the result.
 */
record PrefixRestore(KVRestoreSpec spec) {

  /** So many always fit into the 256 bytes of a grant's prefix. */
  private static final int GRANT_CODE_POINTS_MAX = 64;

  static Optional<PrefixRestore> of(KVRestore restore) {
    return Optional.of(restore.getSpec())
        .filter(spec -> spec.prefix() != null)
        .map(PrefixRestore::new);
  }

  /**
   * The prefix is base64: in a text, Kubernetes would replace {@code $(KEY)} by a Secret's value.
   */
  List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    arguments.add(
        "--prefix64="
            + Base64.getEncoder().encodeToString(spec.prefix().getBytes(StandardCharsets.UTF_8)));
    if (overwrites()) {
      arguments.add("--overwrite");
    }
    if (isDryRun()) {
      arguments.add("--dry-run");
    }
    return arguments;
  }

  KVUserSpec user(String name) {
    int[] start = spec.prefix().codePoints().limit(GRANT_CODE_POINTS_MAX).toArray();
    var grant =
        new KVUserSpec.Grant(
            keyspace(),
            new String(start, 0, start.length),
            List.of(isDryRun() ? KVUserSpec.KeyRight.READ : KVUserSpec.KeyRight.WRITE));
    return new KVUserSpec(spec.cluster(), name, List.of(grant), KVUserSpec.AdminRight.VIEW);
  }

  RestoreState completed(String source, JsonNode result) {
    return new RestoreState(
        RestorePhase.COMPLETED,
        isDryRun() ? "DryRun" : "Restored",
        "prefix %s of keyspace %s %s restored from %s: %s"
            .formatted(
                spec.prefix(),
                keyspace(),
                isDryRun() ? "would be" : "is",
                source,
                keys(result)
                    .map(this::describe)
                    .orElse("the counts were lost with the Job's pod")));
  }

  static Optional<PrefixKeys> keys(JsonNode result) {
    return Optional.of(result)
        .filter(json -> json.has("written"))
        .map(
            json ->
                new PrefixKeys(
                    json.path("written").asLong(),
                    json.has("existing") ? Long.valueOf(json.path("existing").asLong()) : null,
                    json.path("expired").asLong()));
  }

  /** Any attempt of a Job that has failed may have written some. */
  String changes() {
    return isDryRun() ? RestoreOutcome.UNCHANGED : "Some keys of the prefix may be written.";
  }

  private String describe(PrefixKeys keys) {
    String existing =
        keys.existing() == null
            ? ""
            : keys.existing()
                + (overwrites() ? " of them over existing keys, " : " existing left alone, ");
    return "%d written, %s%d expired".formatted(keys.written(), existing, keys.expired());
  }

  private String keyspace() {
    return Objects.requireNonNullElse(spec.into(), spec.keyspace());
  }

  private boolean overwrites() {
    return Boolean.TRUE.equals(spec.overwrite());
  }

  private boolean isDryRun() {
    return Boolean.TRUE.equals(spec.dryRun());
  }
}
