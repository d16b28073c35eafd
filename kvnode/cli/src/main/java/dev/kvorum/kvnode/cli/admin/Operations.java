package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.client.admin.OperationList;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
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
public final class Operations extends AdminCommand implements Runnable {

  @Parameters(paramLabel = "ID", arity = "0..1", description = "Id of an operation.")
  private Optional<String> id = Optional.empty();

  @Option(names = "--abort", description = "Abort it, where that is still possible.")
  private boolean abort;

  public Operations(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    if (abort && id.isEmpty()) {
      throw CommandFailedException.usage(
          "--abort needs the ID of an operation", "'kv operations' lists them.");
    }
    AdminClient client = target.client(commandEnvironment);
    NodeNames names = NodeNames.of(client);
    if (id.isEmpty()) {
      AdminAnswer<OperationList> all = client.send(AdminRoutes.OPERATIONS.of());
      print(all.json(), () -> all(all.value(), names));
    } else {
      AdminAnswer<OperationInfo> one =
          client.send((abort ? AdminRoutes.ABORT_OPERATION : AdminRoutes.OPERATION).of(id.get()));
      print(one.json(), () -> ClusterTables.receipt(one.value(), names));
    }
  }

  private static String all(OperationList operations, NodeNames names) {
    List<OperationInfo> running = operations.running();
    List<OperationInfo> ended = operations.ended();
    return (running.isEmpty() ? "no operation is running\n" : ClusterTables.running(running, names))
        + (ended.isEmpty() ? "" : "\n" + ClusterTables.ended(ended, names));
  }
}
