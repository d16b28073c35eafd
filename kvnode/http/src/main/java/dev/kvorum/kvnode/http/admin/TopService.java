package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.client.admin.TopInfo.Counts;
import dev.kvorum.client.admin.TopInfo.KeyRow;
import dev.kvorum.client.admin.TopInfo.Row;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.usage.ClusterUsage;
import dev.kvorum.kvnode.http.usage.KeyText;
import dev.kvorum.kvnode.text.Base64Text;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Shows the busiest users, keyspaces and keys of the cluster. It needs no majority.
 *
 * <pre>{@code
 * curl 'http://127.0.0.1:9081/admin/top?sort=bytes&limit=3'
 * }</pre>
 */
record TopService(ClusterControl cluster, ClusterUsage usage) {
  void bind(AdminRouter router) {
    router.on(AdminRoutes.TOP, call -> Answer.ok(top(call)));
  }

  private TopInfo top(AdminCall call) {
    Comparator<Counts> order = order(call.query()).thenComparingLong(Counts::requests).reversed();
    int limit = limit(call.query());
    TopInfo all = usage.report(ClusterService.requireMember(cluster.state()));
    return new TopInfo(
        all.seconds(),
        first(all.users(), order, limit),
        first(all.keyspaces(), order, limit),
        all.keys().stream()
            .map(row -> shown(row, call.caller()))
            .sorted(keyOrder(order))
            .limit(limit)
            .toList(),
        all.missingNodes());
  }

  /** Hidden keys come last among equals: between two names, a row would give its own away. */
  private static Comparator<KeyRow> keyOrder(Comparator<Counts> order) {
    return Comparator.comparing(KeyRow::counts, order)
        .thenComparing(row -> row.key().isEmpty() && row.key64().isEmpty());
  }

  /**
   * A row that holds something or has met a limit is never left out: an unread response needs no
   * new request, and a quiet user's refusals matter most.
   */
  private static List<Row> first(List<Row> rows, Comparator<Counts> order, int limit) {
    List<Row> sorted = rows.stream().sorted(Comparator.comparing(Row::counts, order)).toList();
    return Stream.concat(
            sorted.stream().limit(limit),
            sorted.stream()
                .skip(limit)
                .filter(row -> !row.holds().isEmpty() || !row.refusalsByLimit().isEmpty()))
        .toList();
  }

  private static KeyRow shown(KeyRow row, Caller viewer) {
    Optional<KeyText> name =
        row.key64()
            .map(Base64Text::bytes)
            .filter(_ -> !viewer.lacksRequiredTls())
            .filter(key -> viewer.effectiveRights().may(Right.READ, row.keyspace(), key))
            .map(KeyText::of);
    return new KeyRow(
        row.keyspace(),
        name.filter(KeyText::isUtf8).map(KeyText::text),
        name.filter(key -> !key.isUtf8()).map(KeyText::text),
        row.counts());
  }

  private static Comparator<Counts> order(QueryParameters query) {
    return switch (query.text("sort").orElse("requests")) {
      case "requests" -> Comparator.comparingLong(Counts::requests);
      case "bytes" -> Comparator.comparingLong(Counts::bytes);
      case "refusals" -> Comparator.comparingLong(Counts::refusals);
      default -> throw QueryParameters.bad("sort", "takes requests, bytes or refusals.");
    };
  }

  private static int limit(QueryParameters query) {
    String text = query.text("limit").orElse("10");
    if (!text.matches("[1-9][0-9]{0,2}")) {
      throw QueryParameters.bad("limit", "takes 1 to 999 rows.");
    }
    return Integer.parseInt(text);
  }
}
