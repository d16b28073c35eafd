package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.meta.map.ReplicaLimit;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/**
 * The options of each node of a cluster. They are checked here, since a node that refuses one says
 * so only in its log.
 */
final class NodeOptions {

  private static final Set<String> SYNCS = Set.of("always", "interval", "never");

  private static final Pattern HEAP = Pattern.compile("([1-9][0-9]{0,6})([mMgG])");
  private static final long GIGA_MEGAS = 1024;

  /** A node can serve with this much; a smaller value is a wrong unit. */
  private static final long HEAP_MEGAS_MIN = 32;

  private static final long HEAP_MEGAS_MAX = 64 * GIGA_MEGAS;

  @Option(
      names = "--sync",
      paramLabel = "WHEN",
      defaultValue = "always",
      description =
          "When a write is forced to disk: always, interval or never. Default: ${DEFAULT-VALUE}.")
  private String sync;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      defaultValue = "256m",
      description = "Heap of each node. Default: ${DEFAULT-VALUE}.")
  private String heap;

  @Option(
      names = "--tls",
      negatable = true,
      description =
          "Use TLS on all ports, with a CA that is made in FOLDER/tls. With KVORUM_ACCESS=enforced"
              + " clients need a token, too. Later starts keep both.")
  private Optional<Boolean> tls = Optional.empty();

  void check() {
    if (!SYNCS.contains(sync)) {
      throw CommandFailedException.usage(
          "--sync can't be '" + sync + "'", "Use always, interval or never.");
    }
    long megas = heapMegas();
    if (megas < HEAP_MEGAS_MIN || megas > HEAP_MEGAS_MAX) {
      throw CommandFailedException.usage(
          "--heap " + heap + " is out of its range",
          "From " + HEAP_MEGAS_MIN + "m to " + HEAP_MEGAS_MAX / GIGA_MEGAS + "g.");
    }
  }

  /** A JVM keeps up to a sixteenth of its heap back, so a node never finds a lower limit. */
  ReplicaLimit replicaLimit() {
    return ReplicaLimit.of(HeapBudget.ofHeap((heapMegas() << 20) / 16 * 15));
  }

  private long heapMegas() {
    Matcher size = HEAP.matcher(heap);
    if (!size.matches()) {
      throw CommandFailedException.usage(
          "--heap can't be '" + heap + "'", "For example: --heap 256m, or --heap 2g");
    }
    long number = Long.parseLong(size.group(1));
    return size.group(2).equalsIgnoreCase("g") ? number * GIGA_MEGAS : number;
  }

  String sync() {
    return sync;
  }

  String heap() {
    return heap;
  }

  /** Empty if it is to stay as it was. */
  Optional<Boolean> tls() {
    return tls;
  }
}
