package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.kv.BatchRun;
import dev.kvorum.kvnode.http.kv.DeletionParameters;
import dev.kvorum.kvnode.http.kv.ScanParameters;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.log.RealDisk;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The references of errors, limits, ranges and metrics agree with the code. */
class DocsTest {

  @Test
  void everyProblemIsDocumentedWithItsStatusAndNoOther() throws IOException {
    String page = Files.readString(Checkout.file("docs/reference/errors.md"));
    Set<String> documented = rows(page, "^\\| `([a-z-]+)` \\| (\\d{3}) \\|");
    Set<String> real =
        Stream.of(ProblemType.values())
            .map(type -> type.slug() + " " + type.status().code())
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(real, documented);
  }

  @Test
  void everyLimitOfARefusalIsDocumentedWithItsTextsAndNoOther() throws IOException {
    List<String> documented =
        Files.readAllLines(Checkout.file("docs/reference/refusals.md")).stream()
            .filter(line -> line.startsWith("| `"))
            .map(line -> line.split(" ?\\| ?"))
            .map(cells -> String.join(" / ", cells[1], cells[3], cells[4]).replace('`', '\''))
            .toList();
    assertEquals(
        Stream.of(Limit.values())
            .map(limit -> "'%s' / %s / %s".formatted(limit.label(), limit.cause(), limit.remedy()))
            .toList(),
        documented);
    assertTrue(
        Files.readString(Checkout.file("docs/reference/refusals.md"))
            .contains(
                new String(Problems.busy(Limit.LARGE_WRITES).body(), StandardCharsets.UTF_8)));
  }

  @Test
  void everyMetricIsDocumentedAndNoOther(@TempDir Path folder) throws IOException {
    String page = Files.readString(Checkout.file("docs/reference/metrics.md"));
    Set<String> documented = rows(page, "^\\| `(kvorum_[a-z_]+)` \\|()");
    var metrics = new Metrics(new FakeNode(), new FakeCluster().control);
    metrics.watch(HeapBudget.ofThisJvm());
    metrics.watchUsers(Map::of, List::of);
    metrics.watch(
        ClosedServers.CA.live(TlsSettings.Mode.REQUIRED, folder, ClosedServers.CA.issue()));
    String scrape;
    try (Wal wal = Wal.open(new RealDisk(folder), WalOptions.ofVolume(64 << 20))) {
      metrics.watch(wal);
      scrape = new String(metrics.scrape(), StandardCharsets.UTF_8);
    }
    Set<String> real =
        scrape
            .lines()
            .filter(line -> line.startsWith("# TYPE kvorum_"))
            .filter(line -> !line.contains("_created "))
            .map(line -> line.split(" ")[2])
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(real, documented);
  }

  @Test
  void everyParameterOfARangeIsDocumented() throws IOException {
    String page = Files.readString(Checkout.file("docs/reference/http.md"));
    Stream.concat(ScanParameters.KNOWN.stream(), DeletionParameters.KNOWN.stream())
        .forEach(
            name ->
                assertTrue(
                    page.contains("`" + name + "`") || page.contains("`" + name + "="), name));
  }

  @Test
  void everyLimitIsDocumentedWithItsNumber() throws IOException {
    HttpLimits limits = HttpLimits.DEFAULT;
    assertEquals(1 << 10, limits.keyBytesMax());
    assertEquals(1 << 20, limits.valueBytesMax());
    assertLimit("key, decoded", "1 KiB");
    assertLimit("value", "1 MiB");
    assertLimit("request line", HttpLimits.REQUEST_LINE_BYTES_MAX / 1024 + " KiB");
    assertLimit("headers together", HttpLimits.HEADER_BYTES_MAX / 1024 + " KiB");
    assertLimit("body for `/admin`", HttpLimits.ADMIN_BODY_BYTES_MAX / 1024 + " KiB");
    assertLimit("bytes of a batch", HttpLimits.BATCH_BYTES_MAX / (1 << 20) + " MiB");
    assertLimit("lines of a batch", String.valueOf(HttpLimits.BATCH_LINES_MAX));
    assertLimit(
        "lines of a batch with a `writer`, unless it is atomic",
        String.valueOf(WriterRequest.WRITES_MAX));
    assertLimit("lines of a batch in flight", String.valueOf(BatchRun.UNDER_WAY_MAX));
    assertLimit("lines of a range", String.valueOf(limits.scanRowsMax()));
    assertLimit("`timeout`", limits.timeouts().requestMax().toSeconds() + " s");
    assertLimit("requests at one time", limits.requests().inFlightMax() + " a port");
    assertLimit("connections", limits.requests().connectionsMax() + " a port");
    assertLimit(
        "connection without a request", limits.timeouts().idleConnection().toMinutes() + " min");
  }

  private static void assertLimit(String name, String number) throws IOException {
    String row = "| " + name + " | " + number + " |";
    assertTrue(Files.readString(Checkout.file("docs/reference/limits.md")).contains(row), row);
  }

  /** The two groups of each matching row, joined by a space. */
  private static Set<String> rows(String page, String pattern) {
    return Pattern.compile(pattern, Pattern.MULTILINE)
        .matcher(page)
        .results()
        .map(row -> (row.group(1) + " " + row.group(2)).strip())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
