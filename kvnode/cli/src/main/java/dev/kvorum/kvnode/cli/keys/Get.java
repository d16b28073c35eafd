package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.BufferedResponse;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.QueryBuilder;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ConsistencyOption;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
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
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  public Get(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    byte[] key = keyParameter.bytes();
    RetryLoop nodes = new RetryLoop(endpointOptions.endpoints(commandEnvironment));
    try {
      return print(key, nodes.send(Request.get(targetOf(key)), RetryPolicies.firstReady()));
    } catch (RequestFailedException failed) {
      if (!failed.lastAttempt().hasProblem(ProblemDetail::isMissingKey)) {
        throw readFailure(failed.failure());
      }
      commandEnvironment.err().println("kv get: there is no such key");
      return ExitCode.NOT_FOUND.number();
    }
  }

  private String targetOf(byte[] key) {
    return QueryBuilder.append(
        KeyTarget.of(endpointOptions.keyspace(), key), consistencyOption.parameters());
  }

  private int print(byte[] key, BufferedResponse bufferedResponse) {
    if (output.isJson()) {
      commandEnvironment.out().println(json(key, bufferedResponse));
    } else {
      commandEnvironment.out().writeBytes(bufferedResponse.body());
      if (commandEnvironment.outIsScreen()) {
        commandEnvironment.out().println();
      }
    }
    return ExitCode.OK.number();
  }

  private String json(byte[] key, BufferedResponse bufferedResponse) {
    return new JsonLine()
        .text("keyspace", endpointOptions.keyspace())
        .bytes("key", key)
        .bytes("value", bufferedResponse.body())
        .text("etag", bufferedResponse.etag())
        .number("stalenessMs", bufferedResponse.stalenessMs().map(Long::valueOf))
        .number("ttlMs", bufferedResponse.ttlMs().map(Long::valueOf))
        .end();
  }

  private static CommandFailedException readFailure(Failure failure) {
    return switch (failure) {
      case Failure.Unreachable nobody -> EndpointOptions.unreachable(nobody.cause());
      case Failure.Answered answered -> RequestFailures.of(answered.detail());
      case Failure.Lost lost ->
          new CommandFailedException(
              ExitCode.FAILED,
              lost.reason(),
              "Reading changes nothing: try again, or another --endpoints.");
    };
  }
}
