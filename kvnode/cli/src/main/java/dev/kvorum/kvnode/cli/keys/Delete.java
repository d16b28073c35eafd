package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.Range;
import dev.kvorum.client.WriteResult;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv delete}: removes a key, or a range of keys. */
@Command(
    name = "delete",
    description = {
      "Delete a key. Returns 1 where there was none.",
      "Or delete a range of keys: it counts them and asks first."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv delete greeting",
      "  kv delete lock --if-match 12          only if it is still that version",
      "  kv delete --key64 YS8vYg==",
      "  kv delete --prefix tmp/",
      "  kv delete --start log/2025 --end log/2026 --yes",
      "  kv delete --all --keyspace cache",
      "",
      "The keys of a range go one by one. A key that is written meanwhile may stay."
    })
public final class Delete implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private KeyParameter keyParameter;
  @Mixin private WriteOptions writeOptions;
  @Mixin private WriteReplicas replicas;
  @Mixin private DeleteRange deleteRange;
  @Mixin private ExplainOption explain;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Delete(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    Optional<Range> range = deleteRange.range();
    return range.isPresent() ? deleteAll(range.get()) : deleteOne(keyParameter.bytes());
  }

  private int deleteOne(byte[] key) {
    WriteResult result;
    try (Kvorum client = endpointOptions.client(commandEnvironment)) {
      result =
          client
              .keyspace(endpointOptions.keyspace())
              .deleteIf(
                  key,
                  writeOptions.condition(),
                  explain.with(writeOptions.options(replicas.options()), commandEnvironment));
    } catch (KvorumException failed) {
      throw writeOptions.failure(failed);
    }
    if (result instanceof WriteResult.ConditionFailed failed && writeOptions.expectsVersion()) {
      throw WriteOptions.failure(failed);
    }
    return result.isWritten()
        ? print("deleted", ExitCode.OK)
        : print("not found", ExitCode.NOT_FOUND);
  }

  private int deleteAll(Range range) {
    if (explain.isGiven()) {
      throw CommandFailedException.usage(
          "--explain is for one key, not for a range", "Nothing was deleted.");
    }
    if (keyParameter.isGiven() || writeOptions.areGiven() || !replicas.options().isEmpty()) {
      throw CommandFailedException.usage(
          "a range takes no KEY, --key64, --if-match, --idempotency-key or --w",
          "Nothing was deleted. A prefix with spaces goes in quotes.");
    }
    try (Kvorum client = endpointOptions.client(commandEnvironment)) {
      long keys =
          deleteRange.delete(
              client.keyspace(endpointOptions.keyspace()), range, commandEnvironment);
      String line =
          output.isJson()
              ? new JsonLine().number("deleted", Optional.of(keys)).end()
              : "deleted " + keys + (keys == 1 ? " key" : " keys");
      commandEnvironment.out().println(line);
      return ExitCode.OK.number();
    }
  }

  private int print(String outcome, ExitCode code) {
    commandEnvironment
        .out()
        .println(output.isJson() ? new JsonLine().text("outcome", outcome).end() : outcome);
    return code.number();
  }
}
