package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.CreatedToken;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Durations;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv tokens create}. */
@Command(
    name = "create",
    description = "Make a token for a user, and print it. It can't be shown again.",
    footerHeading = "%nExamples:%n",
    footer = {"  (umask 077; kv tokens create orders --expires 90d > orders.token)"})
final class TokensCreate extends AdminCommand implements Runnable {

  @Parameters(paramLabel = "USER")
  private String user;

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      converter = Durations.class,
      description = "How long it works, as 12h or 90d. Default: until it is revoked.")
  private Optional<Duration> expires = Optional.empty();

  @Option(names = "--note", paramLabel = "TEXT", description = "The purpose of the token.")
  private String note = "";

  TokensCreate(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    var body = new AdminBodies.NewToken(note, expires.map(Duration::toSeconds), Optional.empty());
    AdminRequest<CreatedToken> request = AdminRoutes.ADD_TOKEN.with(body, Users.checked(user));
    AdminAnswer<CreatedToken> answer = target.newestClient(commandEnvironment).send(request);
    CreatedToken made = answer.value();
    println(answer.json(), made.token());
    commandEnvironment
        .err()
        .printf(
            "token %s of user %s works until %s%n",
            made.id(), user, made.expiresAt().orElse("it is revoked"));
    SilentNodes.report(made.silentNodes(), "refuses the token", commandEnvironment);
  }
}
