package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv users add}. */
@Command(
    name = "add",
    description = "Add a user, or replace all rights of one; its tokens and limits stay.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv users add orders --grant 'default:orders/:read,write'",
      "  kv users add reports --grant '*::read'      all keys of all keyspaces",
      "  kv users add ann --level all"
    })
final class UsersAdd extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NAME")
  private String name;

  @Option(
      names = "--grant",
      paramLabel = "GRANT",
      description = "KEYSPACE:PREFIX:RIGHTS, with the rights read, write or both. May be repeated.")
  private List<String> grants = new ArrayList<>(); // picocli adds to it

  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      description = "Its rights on the admin port: view, operate or all. Default: none.")
  private Optional<String> level = Optional.empty();

  UsersAdd(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    var body = new AdminBodies.UserRights(grants.stream().map(GrantText::parse).toList(), level);
    refuseLevelAsUrl();
    AdminRequest<UserInfo> request = AdminRoutes.PUT_USER.with(body, Users.checked(name));
    AdminClient client = target.newestClient(commandEnvironment);
    Optional<String> before =
        client.send(AdminRoutes.USERS.of()).value().users().stream()
            .filter(known -> known.name().equals(name))
            .map(UsersAdd::rights)
            .findFirst();
    AdminAnswer<UserInfo> answer = client.send(request);
    UserInfo user = answer.value();
    println(answer.json(), summary(user));
    before
        .filter(former -> !former.equals(rights(user)))
        .ifPresent(former -> commandEnvironment.err().println("this replaces " + former));
    if (user.grants().stream().anyMatch(grant -> grant.prefix().endsWith("*"))) {
      commandEnvironment
          .err()
          .println("a * in a prefix is no wildcard: only keys that have it match");
    }
    return SilentNodes.report(
        user.silentNodes().orElse(List.of()),
        "may still go by the former rights",
        commandEnvironment);
  }

  /** {@code admin} is the level in a KVUser and in the API, and the admin ports in every verb. */
  private void refuseLevelAsUrl() {
    target
        .urls()
        .filter(List.of("view", "operate", "all")::contains)
        .ifPresent(
            wrong -> {
              throw CommandFailedException.usage(
                  "--admin takes the URLs of admin ports", "Did you mean --level " + wrong + "?");
            });
  }

  private String summary(UserInfo user) {
    return "user %s has %s%s"
        .formatted(
            name,
            rights(user),
            user.tokens().isEmpty()
                ? "; 'kv tokens create %s' gives it a token".formatted(name)
                : "");
  }

  private static String rights(UserInfo user) {
    List<String> rights = new ArrayList<>();
    user.grants().forEach(grant -> rights.add(PrintableText.escaped(GrantText.of(grant))));
    user.admin().ifPresent(admin -> rights.add("the admin level " + admin));
    return rights.isEmpty() ? "no rights" : String.join(" and ", rights);
  }
}
