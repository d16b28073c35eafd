package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.SizeText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv top}. */
@Command(
    name = "top",
    description = "Show the busiest users, keyspaces and keys of the last minute.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv top",
      "  kv top --sort bytes --limit 3",
      "  kv top --json | jq -r '.users[0].name'",
      "",
      "All nodes are added up. Each line of a batch is a request. REFUSALS got 403, 429, 503 or 507.",
      "HOLDS is what requests occupy now. A key that you may not read is (hidden).",
      "If users were refused at limits, the last table names each LIMIT."
    })
public final class Top extends AdminCommand implements Runnable {
  private static final int KEY_CHARS_MAX = 100;

  @Option(
      names = "--sort",
      paramLabel = "BY",
      defaultValue = "requests",
      description = "requests, bytes or refusals. Default: ${DEFAULT-VALUE}.")
  private String sort;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "Rows of each table, besides those that hold something or have met a limit. Default: ${DEFAULT-VALUE}.")
  private int limit;

  public Top(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    AdminAnswer<TopInfo> answer =
        target
            .client(commandEnvironment)
            .send(AdminRoutes.TOP.of().withParameter("sort", sort).withParameter("limit", limit));
    TopInfo top = answer.value();
    print(answer.json(), () -> tables(top));
    for (String node : top.missingNodes()) {
      commandEnvironment.err().printf("node %s is not counted: it is silent%n", node);
    }
  }

  static String tables(TopInfo top) {
    if (top.users().isEmpty()) {
      return "no requests in the last minute\n";
    }
    TextTable keys = table("KEYSPACE", "KEY");
    for (TopInfo.KeyRow row : top.keys()) {
      String key =
          row.key().or(() -> row.key64().map(text -> "(base64) " + text)).orElse("(hidden)");
      keys.row(
          cells(row.keyspace(), row.counts(), top.seconds(), PrintableText.of(key, KEY_CHARS_MAX)));
    }
    return String.join(
            "\n",
            "the last " + top.seconds() + " s\n",
            rows("USER", top.users(), top.seconds()),
            rows("KEYSPACE", top.keyspaces(), top.seconds()))
        + (top.keys().isEmpty() ? "" : "\n" + keys)
        + refusals(top.users());
  }

  /** Empty if no user has met a limit. */
  private static String refusals(List<TopInfo.Row> users) {
    var table = new TextTable("USER", "LIMIT", "REFUSALS");
    for (TopInfo.Row user : users) {
      user.refusalsByLimit()
          .forEach((limit, count) -> table.row(user.name(), limit, String.valueOf(count)));
    }
    return users.stream().allMatch(user -> user.refusalsByLimit().isEmpty()) ? "" : "\n" + table;
  }

  private static String rows(String title, List<TopInfo.Row> rows, int seconds) {
    TextTable table = table(title, "HOLDS");
    rows.forEach(row -> table.row(cells(row.name(), row.counts(), seconds, holds(row.holds()))));
    return table.toString();
  }

  private static TextTable table(String first, String last) {
    return new TextTable(first, "REQUESTS", "REQUESTS/S", "BYTES/S", "REFUSALS", last);
  }

  private static String[] cells(String first, TopInfo.Counts counts, int seconds, String last) {
    return new String[] {
      first,
      String.valueOf(counts.requests()),
      String.format(Locale.ROOT, "%.1f", (double) counts.requests() / seconds),
      SizeText.rounded(Math.ceilDiv(counts.bytes(), seconds)),
      String.valueOf(counts.refusals()),
      last
    };
  }

  private static String holds(Map<String, Long> holds) {
    var text = new StringJoiner(", ").setEmptyValue("-");
    holds.forEach(
        (pool, amount) ->
            text.add(pool + " " + (pool.endsWith("bytes") ? SizeText.rounded(amount) : amount)));
    return text.toString();
  }
}
