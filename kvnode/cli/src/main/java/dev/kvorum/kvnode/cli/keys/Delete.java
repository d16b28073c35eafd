package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.QueryBuilder;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv delete}: removes a key. */
@Command(
    name = "delete",
    description = "Delete a key. Returns 1 where there was none.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv delete greeting",
      "  kv delete lock --if-match 12          only if it is still that version",
      "  kv delete --key64 YS8vYg=="
    })
public final class Delete implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private KeyParameter keyParameter;
  @Mixin private WriteOptions writeOptions;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  public Delete(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    byte[] key = keyParameter.bytes();
    String target =
        QueryBuilder.append(
            KeyTarget.of(endpointOptions.keyspace(), key), writeOptions.parameters());
    var delete = Request.of("DELETE", target);
    RetryLoop nodes = new RetryLoop(endpointOptions.endpoints(commandEnvironment));
    try {
      nodes.send(writeOptions.on(delete), RetryPolicies.firstReady());
      return print("deleted", ExitCode.OK);
    } catch (RequestFailedException failed) {
      if (failed.lastAttempt().hasProblem(ProblemDetail::isMissingKey)) {
        return print("not found", ExitCode.NOT_FOUND);
      }
      throw WriteFailure.ofWrite(failed.failure(), writeOptions);
    }
  }

  private int print(String outcome, ExitCode code) {
    commandEnvironment
        .out()
        .println(output.isJson() ? new JsonLine().text("outcome", outcome).end() : outcome);
    return code.number();
  }
}
