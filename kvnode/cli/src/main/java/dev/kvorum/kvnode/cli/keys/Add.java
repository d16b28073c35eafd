package dev.kvorum.kvnode.cli.keys;

import static dev.kvorum.client.Option.max;
import static dev.kvorum.client.Option.min;

import dev.kvorum.client.Entry;
import dev.kvorum.client.KvorumException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.text.TtlText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv add}: adds to a counter. */
@Command(
    name = "add",
    description = {
      "Add to a key whose value is a whole number, and print the new number.",
      "A missing key counts as 0. Returns 1 where the result would be out of range."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv add visits                         add 1",
      "  kv add stock -3 --min 0               take 3, unless fewer are left",
      "  kv add calls/ada --max 100 --ttl-if-none 1m",
      "                                        a rate limit: 100 in a minute",
      "  kv add balance 250 --idempotency-key payment-7"
    })
public final class Add implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Parameters(
      arity = "0..2",
      paramLabel = "KEY [N]",
      hideParamSyntax = true,
      description =
          "The key as text, unless --key64 is given; and what to add, which may be negative."
              + " Default: 1.")
  private List<String> arguments = List.of();

  @Option(
      names = "--key64",
      paramLabel = "BASE64",
      description = "The key in base64, instead of KEY.")
  private Optional<String> base64 = Optional.empty();

  @Option(
      names = "--min",
      paramLabel = "N",
      description = "Change nothing if the result would be below this.")
  private Optional<String> lowest = Optional.empty();

  @Option(
      names = "--max",
      paramLabel = "N",
      description = "Change nothing if the result would be above this.")
  private Optional<String> highest = Optional.empty();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "How long the key lives if this makes it, from 1s to 3650d. A living key keeps its time.")
  private Optional<String> ttl = Optional.empty();

  @Option(
      names = "--ttl-if-none",
      paramLabel = "TIME",
      description =
          "As --ttl, but also for a living key that has no TTL, even if the result is out of range.")
  private Optional<String> ttlIfNone = Optional.empty();

  @Mixin private WriteOptions writeOptions;
  @Mixin private ExplainOption explain;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Add(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    var words = KeyAndOperand.of(arguments, base64, "kv add takes a key and one number.");
    long by = words.operand().map(text -> number("N", text)).orElse(1L);
    var own = new ArrayList<>(WriteOptions.ttl(ttl));
    ttlIfNone.ifPresent(text -> own.add(ttlIfNone(text)));
    lowest.ifPresent(text -> own.add(min(number("--min", text))));
    highest.ifPresent(text -> own.add(max(number("--max", text))));
    try (var client = endpointOptions.client(commandEnvironment)) {
      print(
          client
              .keyspace(endpointOptions.keyspace())
              .addIf(
                  words.key(),
                  by,
                  writeOptions.condition(),
                  explain.with(writeOptions.options(own), commandEnvironment))
              .orElseThrow(
                  () -> WriteOptions.unchanged("the key has another version, or there is none")));
    } catch (KvorumException failed) {
      if (failed.is("out-of-range")) {
        throw new CommandFailedException(
            ExitCode.NOT_FOUND,
            "the result would be out of range",
            failed.problem().orElseThrow().detail());
      }
      throw writeOptions.failure(failed);
    }
  }

  private dev.kvorum.client.Option ttlIfNone(String text) {
    Optional<Duration> duration = TtlText.parseDuration(text);
    if (duration.isEmpty() || ttl.isPresent()) {
      throw CommandFailedException.usage(
          "--ttl-if-none takes 1s to 3650d, in place of --ttl", "For example: --ttl-if-none 1m");
    }
    return dev.kvorum.client.Option.ttlIfNone(duration.get());
  }

  private static long number(String name, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException wrong) {
      throw CommandFailedException.usage(
          name + " is a whole number within 64 bits, not '" + text + "'",
          "For example: kv add stock -3 --min 0");
    }
  }

  private void print(Entry counter) {
    commandEnvironment
        .out()
        .println(
            output.isJson()
                ? new JsonLine()
                    .text("value", counter.text())
                    .etag(counter.version())
                    .number("ttlMs", counter.ttl().map(Duration::toMillis))
                    .end()
                : counter.text());
  }
}
