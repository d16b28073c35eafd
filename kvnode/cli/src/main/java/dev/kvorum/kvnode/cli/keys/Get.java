package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ConsistencyOption;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv get}: prints a value, byte for byte. */
@Command(
    name = "get",
    description = "Read a key and print its value, byte for byte.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv get greeting",
      "  kv get users/7 --json                 with its etag, and how long it still lives",
      "  kv get --key64 YS8vYg==               a key that isn't text",
      "  kv get greeting --consistency stale --max-staleness 500ms"
    })
public final class Get implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private KeyParameter keyParameter;
  @Mixin private ConsistencyOption consistencyOption;
  @Mixin private ExplainOption explain;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Get(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    byte[] key = keyParameter.bytes();
    Optional<Entry> entry;
    try (Kvorum client = endpointOptions.client(commandEnvironment)) {
      entry =
          client
              .keyspace(endpointOptions.keyspace())
              .get(key, explain.with(consistencyOption.options(), commandEnvironment));
    } catch (NotDoneException failed) {
      throw CallFailures.notDone(failed);
    }
    if (entry.isEmpty()) {
      commandEnvironment.err().println("kv get: there is no such key");
      return ExitCode.NOT_FOUND.number();
    }
    print(entry.get());
    return ExitCode.OK.number();
  }

  private void print(Entry entry) {
    if (output.isJson()) {
      commandEnvironment.out().println(json(entry));
    } else {
      commandEnvironment.out().writeBytes(entry.value());
      if (commandEnvironment.outIsScreen()) {
        commandEnvironment.out().println();
      }
    }
  }

  private String json(Entry entry) {
    JsonLine line =
        new JsonLine()
            .text("keyspace", endpointOptions.keyspace())
            .bytes("key", entry.keyBytes())
            .bytes("value", entry.value())
            .etag(entry.version())
            .number("stalenessMs", entry.staleness().map(Duration::toMillis))
            .number(Lifetime.TTL_MS, entry.ttl().map(Duration::toMillis));
    Optional<Long> end = entry.ttl().map(ttl -> System.currentTimeMillis() + ttl.toMillis());
    return end.isPresent()
        ? line.number(Lifetime.EXPIRES_AT_MILLIS, end).end()
        : line.flag(Lifetime.PERMANENT).end();
  }
}
