package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RevokedToken;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kv tokens revoke}. */
@Command(
    name = "revoke",
    description = "Revoke a token, and name the nodes that have not confirmed it within 2 s.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv tokens revoke 0123456789ab"})
final class TokensRevoke extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "ID", description = "As 'kv users list' shows it.")
  private String id;

  TokensRevoke(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    if (!Token.isId(id)) {
      throw CommandFailedException.usage(
          "this is no token's id",
          "The id is the 12 characters after kvt_; 'kv users list' shows all ids.");
    }
    AdminAnswer<RevokedToken> revoked =
        target.newestClient(commandEnvironment).send(AdminRoutes.REVOKE_TOKEN.of(id));
    println(
        revoked.json(),
        "token %s of user %s is revoked".formatted(id, revoked.value().user().orElse("")));
    return SilentNodes.report(
        revoked.value().silentNodes(), "may still take the token", commandEnvironment);
  }
}
