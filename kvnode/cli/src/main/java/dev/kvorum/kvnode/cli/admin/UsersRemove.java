package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RemovedUser;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kv users remove}. */
@Command(
    name = "remove",
    description = "Remove a user, and revoke its tokens.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv users remove orders"})
final class UsersRemove implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "NAME")
  private String name;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  UsersRemove(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    AdminRequest<RemovedUser> request = AdminRoutes.REMOVE_USER.of(Users.checked(name));
    AdminAnswer<RemovedUser> removed = target.newestClient(commandEnvironment).send(request);
    commandEnvironment
        .out()
        .println(
            output.isJson() ? removed.json().toString() : "user %s is removed".formatted(name));
    return SilentNodes.report(
        removed.value().silentNodes(), "may still take its tokens", commandEnvironment);
  }
}
