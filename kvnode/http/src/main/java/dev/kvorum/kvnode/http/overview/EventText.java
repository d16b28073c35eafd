package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.text.SizeText;
import dev.kvorum.kvnode.text.TimeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns a line of the event log into a sentence with the names of nodes. Pure.
 *
 * @param node the name of the node that has logged it
 * @param names of nodes, by their ids as text
 */
record EventText(String kind, String line, String node, Map<String, String> names) {

  private static final Set<String> TROUBLE =
      Set.of(
          "slow-disk",
          "slow-request",
          "node-silent",
          "replicas-differ",
          "replica-damaged",
          "wrong-date",
          "no-agreed-date",
          "outage-undecided");

  boolean isTrouble() {
    return TROUBLE.contains(kind) || field("reason").equals(Optional.of("lost-quorum"));
  }

  Optional<String> field(String name) {
    return Stream.of(line.split(" "))
        .filter(field -> field.startsWith(name + "="))
        .map(field -> field.substring(name.length() + 1))
        .findFirst();
  }

  /** An event of a later version keeps the words of its line. */
  String sentence() {
    String shard = text("shard").equals("0") ? "meta" : "shard " + text("shard");
    return switch (kind) {
      case "leader-elected" ->
          "%s leads %s after %s."
              .formatted(
                  node, shard, text("reason").equals("transfer") ? "a transfer" : "an election");
      case "replica-damaged" -> "The replica of %s on %s is damaged.".formatted(shard, node);
      case "replica-rebuilt" -> "%s has rebuilt its replica of %s.".formatted(node, shard);
      case "leader-stepped-down" ->
          "%s no longer leads %s: %s.".formatted(node, shard, whyNoLeader());
      case "membership-changed" -> Wording.sentence(shard + " " + membershipChange());
      case "snapshot-sent" ->
          "%s sent a snapshot of %s to %s%s.".formatted(node, shard, nodes("to"), size());
      case "snapshot-installed" ->
          "%s installed a snapshot of %s from %s%s.".formatted(node, shard, nodes("from"), size());
      case "shard-split" ->
          "Shard %s has split: shard %s has a part of its keys."
              .formatted(text("shard"), text("child"));
      case "shard-merged" ->
          "Shard %s has taken over the keys of shard %s."
              .formatted(text("shard"), text("absorbed"));
      case "slow-disk" ->
          "%s has waited %s for its disk to %s."
              .formatted(
                  node,
                  time(),
                  text("operation").equals("log-write") ? "write the log" : "flush an engine");
      case "slow-request" ->
          "%s took %s to answer a request (%s) with %s."
              .formatted(
                  node,
                  time(),
                  text("operation") + field("shard").map(id -> ", shard " + id).orElse(""),
                  text("status"));
      case "clock-jump" ->
          "The clock of %s was set %s by %s."
              .formatted(node, number("millis") < 0 ? "back" : "forward", time());
      case "was-away" ->
          "%s was away for %s, and has dropped the writes that waited for it."
              .formatted(node, time());
      case "wrong-date" -> TimeWarnings.wrongDateText(node, number("millis"));
      case "no-agreed-date" -> node + " finds no majority that agrees on a plausible date.";
      case "outage-undecided" ->
          "An outage of %s awaits a decision in %s."
              .formatted(TimeText.rounded(number("millis")), shard);
      case "outage-counted" ->
          "An outage of %s, from %s to %s, counts against the TTLs in %s."
              .formatted(TimeText.rounded(number("millis")), text("from"), text("to"), shard);
      case "node-silent" -> "%s no longer hears %s.".formatted(node, nodes("node"));
      case "node-back" -> "%s hears %s again after %s.".formatted(node, nodes("node"), time());
      case "replicas-differ" -> "The data of %s differs on %s.".formatted(shard, nodes("suspects"));
      default -> "%s: %s %s".formatted(node, kind.replace('-', ' '), line);
    };
  }

  private String whyNoLeader() {
    return switch (text("reason")) {
      case "transfer" -> "it has transferred the leadership";
      case "lost-quorum" -> "no majority answers";
      case "newer-term" -> "others have held an election";
      case "removed" -> "its replica has left";
      default -> text("reason");
    };
  }

  private String membershipChange() {
    List<String> changes = new ArrayList<>();
    field("added").ifPresent(_ -> changes.add("has a new replica on " + nodes("added")));
    field("promoted").ifPresent(_ -> changes.add("has a new voter on " + nodes("promoted")));
    field("removed").ifPresent(_ -> changes.add("has removed a replica"));
    return changes.isEmpty() ? "has its voters on " + nodes("voters") : Wording.list(changes);
  }

  private String nodes(String name) {
    return Wording.list(
        Stream.of(text(name).split(","))
            .map(id -> names.getOrDefault(id, "a former node"))
            .toList());
  }

  private String size() {
    return ": " + SizeText.rounded(number("bytes")) + " in " + time();
  }

  private String time() {
    return Wording.duration(Math.abs(number("millis")));
  }

  private long number(String name) {
    return field(name)
        .filter(value -> value.matches("-?\\d{1,18}"))
        .map(Long::parseLong)
        .orElse(0L);
  }

  private String text(String name) {
    return field(name).orElse("");
  }
}
