package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.TokenInfo;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.client.admin.UserList;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code kv users list}. */
@Command(
    name = "list",
    description = "Show the users, their rights, their limits and the ids of their tokens.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv users list", "  kv users list --json | jq -r '.[].name'"})
final class UsersList extends AdminCommand implements Runnable {

  UsersList(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    AdminAnswer<UserList> answer =
        target.newestClient(commandEnvironment).send(AdminRoutes.USERS.of());
    print(answer.json().path("users"), () -> table(answer.value().users()));
  }

  /** A user has as many rows as it has grants or tokens. */
  private static String table(List<UserInfo> users) {
    var table = new TextTable("NAME", "ADMIN", "GRANTS", "TOKENS", "EXPIRES", "NOTE");
    for (UserInfo user : users) {
      List<UserInfo.Grant> grants = user.grants();
      List<TokenInfo> tokens = user.tokens();
      for (int row = 0; row < Math.max(1, Math.max(grants.size(), tokens.size())); row++) {
        String none = row == 0 ? "-" : "";
        boolean hasToken = row < tokens.size();
        table.row(
            row == 0 ? user.name() : "",
            row == 0 ? user.admin().orElse(none) : "",
            row < grants.size() ? PrintableText.escaped(GrantText.of(grants.get(row))) : none,
            hasToken ? tokens.get(row).id() : none,
            hasToken ? tokens.get(row).expiresAt().orElse("never") : none,
            hasToken ? PrintableText.escaped(tokens.get(row).note()) : "");
      }
    }
    String limits =
        users.stream()
            .filter(user -> user.limits().isPresent())
            .map(user -> UsersLimit.summary(user) + "\n")
            .collect(Collectors.joining());
    return table + (limits.isEmpty() ? "" : "\n" + limits);
  }
}
