package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code kv users}: lists, adds, limits and removes users. */
@Command(
    name = "users",
    description = {
      "Show, add, limit and remove users.",
      "",
      "Their rights count on nodes with access=enforced. A user proves itself with a token: see"
          + " 'kv tokens'."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv users list",
      "  kv users add orders --grant 'default:orders/:read,write'",
      "  kv users add ann --level all",
      "  kv users limit orders --requests 500",
      "  kv users remove orders"
    })
public final class Users extends VerbGroup {

  private Users() {}

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Users())
        .addSubcommand(new UsersList(commandEnvironment))
        .addSubcommand(new UsersAdd(commandEnvironment))
        .addSubcommand(new UsersLimit(commandEnvironment))
        .addSubcommand(new UsersRemove(commandEnvironment));
  }

  static String checked(String user) {
    if (!User.isName(user)) {
      throw CommandFailedException.usage("this is no user's name", "A name " + User.NAME_FORM);
    }
    return user;
  }
}
