package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.text.SizeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv users limit}. */
@Command(
    name = "limit",
    description = {
      "Limit what a user may ask of each node in a second.",
      "",
      "Beyond a limit it gets 429, where access is enforced. A limit that isn't given stays as it is."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv users limit reports --requests 500 --bytes 10Mi",
      "  kv users limit reports --requests none"
    })
final class UsersLimit extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NAME")
  private String name;

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "Requests a second, or none. Each line of a batch is one.")
  private Optional<String> requests = Optional.empty();

  @Option(
      names = "--bytes",
      paramLabel = "SIZE",
      description = "Bytes a second, in and out together, such as 512Ki or 10Mi, or none.")
  private Optional<String> bytes = Optional.empty();

  UsersLimit(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    if (requests.isEmpty() && bytes.isEmpty()) {
      throw CommandFailedException.usage("there is nothing to set", "Give --requests or --bytes.");
    }
    Optional<Long> newRequests = requests.map(text -> limit(text, "--requests", "500"));
    Optional<Long> newBytes = bytes.map(text -> limit(text, "--bytes", "512Ki or 10Mi"));
    AdminClient client = target.newestClient(commandEnvironment);
    UserInfo.Limits before =
        client
            .send(AdminRoutes.USER.of(Users.checked(name)))
            .value()
            .limits()
            .orElse(UserInfo.Limits.NONE);
    var limits =
        new UserInfo.Limits(
            newRequests.orElse(before.requestsPerSecond()),
            newBytes.orElse(before.bytesPerSecond()));
    AdminAnswer<UserInfo> answer = client.send(AdminRoutes.SET_LIMITS.with(limits, name));
    println(answer.json(), summary(answer.value()));
    return SilentNodes.report(
        answer.value().silentNodes().orElse(List.of()),
        "may still go by the former limits",
        commandEnvironment);
  }

  /** Refuses 0, which is meant to stop a user and would lift its limit. */
  private static long limit(String text, String option, String example) {
    return text.equals("none")
        ? 0
        : SizeText.parse(text)
            .filter(number -> number > 0)
            .orElseThrow(
                () ->
                    CommandFailedException.usage(
                        "%s takes a whole number above 0, such as %s, or none"
                            .formatted(option, example),
                        ""));
  }

  static String summary(UserInfo user) {
    UserInfo.Limits limits = user.limits().orElse(UserInfo.Limits.NONE);
    List<String> parts = new ArrayList<>();
    if (limits.requestsPerSecond() > 0) {
      parts.add(limits.requestsPerSecond() + " requests/s");
    }
    if (limits.bytesPerSecond() > 0) {
      parts.add(SizeText.rounded(limits.bytesPerSecond()) + "/s");
    }
    return parts.isEmpty()
        ? "user %s has no limits".formatted(user.name())
        : "user %s is limited to %s on each node"
            .formatted(user.name(), String.join(" and ", parts));
  }
}
