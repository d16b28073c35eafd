package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.CreatedToken;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Durations;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv tokens create}. */
@Command(
    name = "create",
    description = "Make a token for a user, and print it. It can't be shown again.",
    footerHeading = "%nExamples:%n",
    footer = {"  (umask 077; kv tokens create orders --expires 90d > orders.token)"})
final class TokensCreate implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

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

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  TokensCreate(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    var body = new AdminBodies.NewToken(note, expires.map(Duration::toSeconds), Optional.empty());
    AdminRequest<CreatedToken> request = AdminRoutes.ADD_TOKEN.with(body, Users.checked(user));
    AdminAnswer<CreatedToken> answer = target.newestClient(commandEnvironment).send(request);
    CreatedToken made = answer.value();
    commandEnvironment.out().println(output.isJson() ? answer.json().toString() : made.token());
    commandEnvironment
        .err()
        .printf(
            "token %s of user %s works until %s%n",
            made.id(), user, made.expiresAt().orElse("it is revoked"));
    SilentNodes.report(made.silentNodes(), "refuses the token", commandEnvironment);
    return ExitCode.OK.number();
  }
}
