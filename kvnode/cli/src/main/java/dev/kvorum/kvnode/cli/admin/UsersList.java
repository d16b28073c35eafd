package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv users list}. */
@Command(
    name = "list",
    description = "Show the users, their rights and the ids of their tokens.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv users list", "  kv users list --json | jq -r '.[].name'"})
final class UsersList implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  UsersList(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    JsonNode users = target.newestClient(commandEnvironment).get(Users.PATH).path("users");
    commandEnvironment.out().print(output.isJson() ? users + "\n" : table(users));
    return ExitCode.OK.number();
  }

  /** A user has as many rows as it has grants or tokens. */
  private static String table(JsonNode users) {
    var table = new TextTable("NAME", "ADMIN", "GRANTS", "TOKENS", "EXPIRES", "NOTE");
    for (JsonNode user : users) {
      JsonNode grants = user.path("grants");
      JsonNode tokens = user.path("tokens");
      for (int row = 0; row < Math.max(1, Math.max(grants.size(), tokens.size())); row++) {
        String none = row == 0 ? "-" : "";
        table.row(
            row == 0 ? user.path("name").asText() : "",
            row == 0 ? user.path("admin").asText(none) : "",
            grants.has(row) ? PrintableText.escaped(GrantText.of(grants.path(row))) : none,
            tokens.path(row).path("id").asText(none),
            tokens.has(row) ? tokens.path(row).path("expiresAt").asText("never") : none,
            PrintableText.escaped(tokens.path(row).path("note").asText()));
      }
    }
    return table.toString();
  }
}
