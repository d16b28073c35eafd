package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ConsistencyOption;
import dev.kvorum.kvnode.cli.shell.Durations;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv bench}: measures puts and gets, as fast as possible or at a constant rate. */
@Command(
    name = "bench",
    description = "Measure puts and gets, as fast as possible or at a constant rate.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv bench                              half puts, half gets, 64 connections, 10 s",
      "  kv bench put --connections 256 --duration 30s --warmup 5s",
      "  kv bench get --consistency lease --keys 100000",
      "  kv bench put --rate 5000 --duration 60s       latency from when each was due, so that"
          + " pauses show",
      "  kv bench fill --keys 10000000 --value 100     each key once, and how fast each tenth went",
      "  kv bench put --json | jq .put.perSecond",
      "",
      "No request is repeated: failures are counted by kind, and the exit code is 3 if there were"
          + " any.",
      "Keys are bench-0000000000 and on, 16 bytes each. Before gets each key is written once,"
          + " unless",
      "--filled says that they are there. Connections are spread over all endpoints."
    })
public final class Bench implements Runnable {

  private static final int CONNECTIONS_MAX = 4096;
  private static final int KEYS_MAX = 1_000_000_000;
  private static final int RATE_MAX = 1_000_000;
  private static final int VALUE_BYTES_MAX = 1024 * 1024;

  private final CommandEnvironment commandEnvironment;

  @Parameters(
      arity = "0..1",
      paramLabel = "WHAT",
      defaultValue = "MIXED",
      description = "One of ${COMPLETION-CANDIDATES}. Default: mixed.")
  private Workload workload;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "64",
      description = "How many at once. Default: ${DEFAULT-VALUE}.")
  private int connections;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = Durations.class,
      description = "How long to measure. Default: ${DEFAULT-VALUE}.")
  private Duration duration;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "0s",
      converter = Durations.class,
      description = "How long to run before that. Default: ${DEFAULT-VALUE}.")
  private Duration warmUp;

  @Option(
      names = "--value",
      paramLabel = "BYTES",
      defaultValue = "128",
      description = "Size of a value. Default: ${DEFAULT-VALUE}.")
  private int valueBytes;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10000",
      description = "How many to draw from. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Operations a second of all connections together, whatever the answers take; latency"
              + " counts from when one was due. Without it each connection sends the next when the"
              + " last was answered.")
  private Optional<Integer> rate = Optional.empty();

  @Option(names = "--filled", description = "The keys are there, from an earlier fill.")
  private boolean filled;

  @Mixin private ConsistencyOption consistencyOption;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Bench(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    BenchPlan benchPlan = plan();
    BenchStats benchStats = new BenchStats();
    BenchRun benchRun =
        new BenchRun(benchPlan, benchStats, new BenchProgress(benchPlan, commandEnvironment.err()));
    BenchResult benchResult =
        workload == Workload.FILL ? benchRun.fill() : measure(benchRun, benchStats);
    BenchReport benchReport = new BenchReport(benchPlan, benchStats, benchResult);
    commandEnvironment
        .out()
        .print(output.isJson() ? benchReport.json() + "\n" : benchReport.text());
    commandEnvironment.out().flush();
    refuseErrors(benchStats, "of the requests failed");
    if (benchStats.counts().values().stream().allMatch(count -> count == 0)) {
      throw new CommandFailedException(ExitCode.FAILED, "nothing was answered in that time", "");
    }
  }

  private BenchResult measure(BenchRun benchRun, BenchStats benchStats) {
    if (workload.readPercent() > 0 && !filled) {
      benchRun.fill();
      refuseErrors(benchStats, "of the keys that gets read could not be written");
    }
    return benchRun.measure();
  }

  private static void refuseErrors(BenchStats benchStats, String what) {
    if (benchStats.errorCount() > 0) {
      throw new CommandFailedException(
          ExitCode.FAILED, benchStats.errorCount() + " " + what, BenchReport.errorText(benchStats));
    }
  }

  private BenchPlan plan() {
    checkRange("--connections", connections, CONNECTIONS_MAX);
    checkRange("--keys", keys, KEYS_MAX);
    checkRange("--value", valueBytes + 1, VALUE_BYTES_MAX + 1);
    rate.ifPresent(perSecond -> checkRange("--rate", perSecond, RATE_MAX));
    if (rate.isPresent() && workload == Workload.FILL) {
      throw CommandFailedException.usage(
          "--rate does not go with fill", "It writes as fast as it can.");
    }
    if (duration.isZero()) {
      throw CommandFailedException.usage("--duration must be more than nothing", "");
    }
    Endpoints endpoints = endpointOptions.reachableEndpoints(commandEnvironment);
    BenchPlan.Load load =
        new BenchPlan.Load(
            endpointOptions.keyspace(),
            workload.readPercent(),
            keys,
            valueBytes,
            consistencyOption.parameters());
    OptionalInt perSecond = rate.map(OptionalInt::of).orElse(OptionalInt.empty());
    return new BenchPlan(
        endpoints.all(), endpoints.timeout(), load, connections, perSecond, warmUp, duration);
  }

  private static void checkRange(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw CommandFailedException.usage(
          option + " is out of its range", "The most it may be is " + max + ".");
    }
  }
}
