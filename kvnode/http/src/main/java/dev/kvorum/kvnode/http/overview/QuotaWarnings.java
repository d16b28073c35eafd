package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.text.SizeText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link Warnings} about keyspaces that are above their quota, or near it. Pure. */
record QuotaWarnings(Overview overview, Runbook runbook) {

  /** The alert of the same name has this threshold too. */
  private static final double NEARLY_FULL_PART = 0.8;

  Stream<Warning> all() {
    Map<String, Long> sizes = overview.bytesByKeyspace();
    return overview.state().keyspaces().stream()
        .filter(Keyspace::hasQuotaInEffect)
        .flatMap(keyspace -> of(keyspace, sizes.getOrDefault(keyspace.name(), 0L)).stream());
  }

  private Optional<Warning> of(Keyspace keyspace, long bytes) {
    String use =
        "it uses %s, and its quota is %s"
            .formatted(SizeText.rounded(bytes), SizeText.rounded(keyspace.quotaBytes()));
    if (keyspace.full()) {
      return Optional.of(
          new Warning(
              "KvorumKeyspaceFull",
              Severity.CRITICAL,
              "Keyspace %s is full and refuses puts: %s.".formatted(keyspace.name(), use),
              List.of(),
              List.of(),
              makeRoom(keyspace, bytes)));
    }
    if (bytes > NEARLY_FULL_PART * keyspace.quotaBytes()) {
      return Optional.of(
          new Warning(
              "KvorumKeyspaceNearlyFull",
              Severity.WARNING,
              "Keyspace %s is nearly full: %s.".formatted(keyspace.name(), use),
              List.of(),
              List.of(),
              makeRoom(keyspace, bytes)));
    }
    return Optional.empty();
  }

  /** Proposes a power of two, so that the command doesn't change with each write. */
  private Step makeRoom(Keyspace keyspace, long bytes) {
    long mebibytes = Math.ceilDiv(Math.max(bytes, keyspace.quotaBytes()), 1 << 20);
    long proposed = Long.highestOneBit(3 * mebibytes);
    String quota = proposed < 1024 ? proposed + "Mi" : proposed / 1024 + "Gi";
    return Step.of(
        "Raise the quota to keep all keys, in the KVKeyspace if that sets it. Otherwise delete keys%s."
            .formatted(keyspace.settings().historyMillis() > 0 ? ", or shorten the history" : ""),
        runbook.kv("keyspaces set %s --quota %s".formatted(keyspace.name(), quota)));
  }
}
