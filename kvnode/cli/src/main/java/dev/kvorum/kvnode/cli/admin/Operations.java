package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.client.admin.OperationList;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv operations}: shows running and ended operations, and aborts one. */
@Command(
    name = "operations",
    description = "Show operations that run or have ended, or one with its receipt.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv operations                         those that run, and the last ones that have ended",
      "  kv operations 5                       one, with its phases and its receipt",
      "  kv operations 5 --abort               abort it, where that is still possible"
    })
public final class Operations implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "ID", arity = "0..1", description = "Id of an operation.")
  private Optional<String> id = Optional.empty();

  @Option(names = "--abort", description = "Abort it, where that is still possible.")
  private boolean abort;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  public Operations(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    if (abort && id.isEmpty()) {
      throw CommandFailedException.usage(
          "--abort needs the ID of an operation", "'kv operations' lists them.");
    }
    AdminClient client = target.client(commandEnvironment);
    NodeNames names = NodeNames.of(client);
    if (id.isEmpty()) {
      AdminAnswer<OperationList> all = client.send(AdminRoutes.OPERATIONS.of());
      commandEnvironment.out().print(output.isJson() ? all.json() + "\n" : all(all.value(), names));
    } else {
      AdminAnswer<OperationInfo> one =
          client.send((abort ? AdminRoutes.ABORT_OPERATION : AdminRoutes.OPERATION).of(id.get()));
      commandEnvironment
          .out()
          .print(output.isJson() ? one.json() + "\n" : ClusterTables.receipt(one.value(), names));
    }
    return ExitCode.OK.number();
  }

  private static String all(OperationList operations, NodeNames names) {
    List<OperationInfo> running = operations.running();
    List<OperationInfo> ended = operations.ended();
    return (running.isEmpty() ? "no operation is running\n" : ClusterTables.running(running, names))
        + (ended.isEmpty() ? "" : "\n" + ClusterTables.ended(ended, names));
  }
}
