package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code kv tokens}: makes and revokes the tokens of users. */
@Command(
    name = "tokens",
    description = {
      "Make and revoke the tokens of users.",
      "",
      "A client sends its token as 'Authorization: Bearer TOKEN'; kv reads it from the file that"
          + " KVORUM_TOKEN_FILE names."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  (umask 077; kv tokens create orders --expires 90d > orders.token)",
      "  kv tokens revoke 0123456789ab         'kv users list' shows the ids"
    })
public final class Tokens extends VerbGroup {

  private Tokens() {}

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Tokens())
        .addSubcommand(new TokensCreate(commandEnvironment))
        .addSubcommand(new TokensRevoke(commandEnvironment));
  }
}
