package dev.kvorum.kvnode.flood;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The load of {@code bench/run flood}. */
final class FloodBenchmark {

  private FloodBenchmark() {}

  /** Takes the port, the tokens of {@code noisy} and {@code quiet}, seconds, and a case pattern. */
  public static void main(String[] arguments) throws Exception {
    int port = Integer.parseInt(arguments[0]);
    var noisy = new FloodUser("noisy", arguments[1], "default", port);
    List<FloodUser> quiet =
        Stream.of("default", "other")
            .map(keyspace -> new FloodUser("quiet", arguments[2], keyspace, port))
            .toList();
    int requests = 10 * Integer.parseInt(arguments[3]);
    Pattern chosen = Pattern.compile(arguments[4]);
    Flood.storeKeys(noisy, quiet);
    QuietLoad.run(quiet, requests); // the JVMs compile
    List<QuietLoad.Result> idle = QuietLoad.run(quiet, requests);
    System.out.println(
        "| flood | p50 ms | p99 ms | times the idle p99 | failed | requests of the flood |");
    System.out.println("| --- | --- | --- | --- | --- | --- |");
    int failed = report("none", idle, idle, Map.of());
    for (Flood.Case each : Flood.Case.all()) {
      if (chosen.matcher(each.toString()).find()) {
        try (var flood = Flood.of(noisy, each, Flood.CLIENTS)) {
          failed += report(each.toString(), QuietLoad.run(quiet, requests), idle, flood.ends());
        }
      }
    }
    System.exit(failed == 0 ? 0 : 1);
  }

  /** Returns how many requests failed. */
  private static int report(
      String flood,
      List<QuietLoad.Result> results,
      List<QuietLoad.Result> idle,
      Map<String, Long> ends) {
    var failed = results.stream().filter(result -> result.failure().isPresent()).toList();
    failed.forEach(System.err::println);
    System.out.printf(
        Locale.ROOT,
        "| %s | %.1f | %.1f | %.1f | %d | %s |%n",
        flood,
        millis(results, 50),
        millis(results, 99),
        millis(results, 99) / millis(idle, 99),
        failed.size(),
        ends);
    return failed.size();
  }

  private static double millis(List<QuietLoad.Result> results, int percentile) {
    long[] nanos = results.stream().mapToLong(QuietLoad.Result::nanos).sorted().toArray();
    return nanos[Math.ceilDiv(nanos.length * percentile, 100) - 1] / 1e6;
  }
}
