package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RemovedUser;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kv users remove}. */
@Command(
    name = "remove",
    description = "Remove a user, and revoke its tokens.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv users remove orders"})
final class UsersRemove extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NAME")
  private String name;

  UsersRemove(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    AdminRequest<RemovedUser> request = AdminRoutes.REMOVE_USER.of(Users.checked(name));
    AdminAnswer<RemovedUser> removed = target.newestClient(commandEnvironment).send(request);
    println(removed.json(), "user %s is removed".formatted(name));
    return SilentNodes.report(
        removed.value().silentNodes(), "may still take its tokens", commandEnvironment);
  }
}
