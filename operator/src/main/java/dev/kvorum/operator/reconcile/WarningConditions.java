package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.WarningList;
import dev.kvorum.operator.observe.NodeWarning;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.reconcile.WarningRule.Effect;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Adds the nodes' own verdict to the conditions: the warnings of {@code kv status}, each by its
 * {@link WarningRule}. No step reads these conditions, so a lost shard holds up no restore, user,
 * keyspace or backup.
 *
 * @param warnings the worst first; absent if no node has answered
 */
record WarningConditions(Optional<List<NodeWarning>> warnings, ConditionMetadata metadata) {
  private static final String WARNING = "Warning";
  private static final String PREFIX = "Kvorum";
  private static final String SHARD_LOST = reason(WarningRule.SHARD_LOST);

  private static final Pattern SHOWN_NAME = Pattern.compile("\\((" + PREFIX + "\\w+)\\)");

  /** Of the warnings with one name, such as one for each node. */
  private static final int SHOWN_MAX = 3;

  /** The waits that don't end by themselves while a shard is lost. */
  private static final Set<String> ENDLESS_WAITS =
      Set.of(Reason.RECOVERING.word(), Reason.REPLICATING.word());

  /** All warnings of one name that have lasted long enough. */
  record Finding(String reason, Effect effect, String message) {}

  /** Returns the operator's own conditions as the warnings change them, and {@code Warning}. */
  List<Condition> addTo(List<Condition> own) {
    List<Finding> findings = warnings.isPresent() ? findings() : lastVerdict().stream().toList();
    List<Condition> all = new ArrayList<>(own);
    all.replaceAll(each -> changed(each, findings));
    if (warnings.isEmpty()) {
      all.add(
          before(WARNING, "True")
              .map(this::renewed)
              .orElseGet(
                  () ->
                      metadata.unknown(
                          WARNING,
                          "NotAnswered",
                          "no node has answered the request for its warnings")));
    } else if (!findings.isEmpty()) {
      all.add(metadata.condition(WARNING, true, findings.getFirst().reason(), messages(findings)));
    }
    return all;
  }

  /** The findings that the last status didn't have. Each gets an Event. */
  List<Finding> newFindings() {
    return findings().stream()
        .filter(
            each ->
                !wasShown(each.reason())
                    || each.reason().equals(SHARD_LOST) && hasAnotherKeyspaceLostShards())
        .toList();
  }

  /**
   * The command of each warning names its keyspace, and stays while the count in its text changes.
   */
  private boolean hasAnotherKeyspaceLostShards() {
    return warnings.orElse(List.of()).stream()
        .map(NodeWarning::reported)
        .filter(each -> each.name().equals(WarningRule.SHARD_LOST))
        .limit(SHOWN_MAX)
        .flatMap(each -> each.command().stream())
        .anyMatch(command -> !lastMessage().contains("'" + command + "'"));
  }

  /** A warning that is shown stays shown, though a restarted operator doesn't know its age. */
  private List<Finding> findings() {
    Map<String, List<NodeWarning>> byReason =
        warnings.orElse(List.of()).stream()
            .filter(each -> effect(each) != Effect.NONE)
            .filter(
                each ->
                    each.age().compareTo(WarningRule.of(each.reported()).delay()) >= 0
                        || wasShown(reason(each.reported().name())))
            .collect(
                Collectors.groupingBy(
                    each -> reason(each.reported().name()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    List<Finding> findings = new ArrayList<>();
    byReason.forEach(
        (reason, same) ->
            findings.add(
                // A lost shard comes first: other warnings, as of a missing leader, follow from it.
                reason.equals(SHARD_LOST) ? 0 : findings.size(),
                new Finding(
                    reason,
                    same.stream().map(WarningConditions::effect).max(Enum::compareTo).orElseThrow(),
                    message(same))));
    return findings;
  }

  private static Effect effect(NodeWarning warning) {
    Effect effect = WarningRule.of(warning.reported()).effect();
    return effect == Effect.NOT_READY && warning.concernsOnlyDroppedKeyspaces()
        ? Effect.DEGRADED
        : effect;
  }

  private Condition changed(Condition own, List<Finding> findings) {
    return switch (own.getType()) {
      case "Ready" -> withFindings(own, false, withEffectAtLeast(Effect.NOT_READY, findings));
      case "Degraded" -> withFindings(own, true, withEffectAtLeast(Effect.DEGRADED, findings));
      case Conditions.PROGRESSING ->
          findings.stream()
              .filter(each -> each.reason().equals(SHARD_LOST))
              .filter(_ -> ENDLESS_WAITS.contains(own.getReason()))
              .findFirst()
              .map(lost -> metadata.condition(own.getType(), false, SHARD_LOST, lost.message()))
              .orElse(own);
      default -> own;
    };
  }

  /**
   * A trouble that the operator has found itself keeps its reason, such as {@code NodeDown}. Only a
   * lost shard is more important, unless the whole cluster has lost its quorum.
   *
   * @param status that means trouble in this condition
   */
  private Condition withFindings(Condition own, boolean status, List<Finding> findings) {
    if (findings.isEmpty()) {
      return own;
    }
    String reason = findings.getFirst().reason();
    if (!own.getStatus().equals(status ? "True" : "False")) {
      return metadata.condition(own.getType(), status, reason, messages(findings));
    }
    return reason.equals(SHARD_LOST) && !own.getReason().equals(Reason.QUORUM_LOST.word())
        ? metadata.condition(
            own.getType(),
            status,
            reason,
            findings.getFirst().message() + " Also: " + own.getMessage())
        : own;
  }

  /**
   * The worst finding of the last status, which stands while no node answers. It comes from {@code
   * Warning}, because another trouble may have replaced the reason of {@code Ready} meanwhile.
   */
  private Optional<Finding> lastVerdict() {
    return SHOWN_NAME
        .matcher(lastMessage())
        .results()
        .map(found -> found.group(1))
        .map(name -> new Finding(reason(name), lastEffect(name), lastMessage()))
        .reduce((worst, next) -> next.effect().compareTo(worst.effect()) > 0 ? next : worst);
  }

  /**
   * The name doesn't tell whether the keyspace was dropped, or how severe an unknown warning was.
   * So a condition that the warning has left untouched stays so.
   */
  private Effect lastEffect(String name) {
    if (before("Degraded", "False").isPresent()) {
      return Effect.WARNING;
    }
    Effect byRule = WarningRule.named(name).map(WarningRule::effect).orElse(Effect.DEGRADED);
    return byRule == Effect.NOT_READY && before("Ready", "True").isPresent()
        ? Effect.DEGRADED
        : byRule;
  }

  private Condition renewed(Condition last) {
    return metadata.condition(
        last.getType(), last.getStatus().equals("True"), last.getReason(), last.getMessage());
  }

  private boolean wasShown(String reason) {
    return lastMessage().contains("(" + PREFIX + reason + ")");
  }

  private String lastMessage() {
    return before(WARNING, "True").map(Condition::getMessage).orElse("");
  }

  private Optional<Condition> before(String type, String status) {
    return metadata.before().stream()
        .filter(each -> each.getType().equals(type) && each.getStatus().equals(status))
        .findFirst();
  }

  private static List<Finding> withEffectAtLeast(Effect least, List<Finding> findings) {
    return findings.stream().filter(each -> each.effect().compareTo(least) >= 0).toList();
  }

  private static String reason(String name) {
    return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
  }

  private static String messages(List<Finding> findings) {
    return findings.stream().map(Finding::message).collect(Collectors.joining(" "));
  }

  private static String message(List<NodeWarning> same) {
    return same.stream()
            .limit(SHOWN_MAX)
            .map(each -> message(each.reported()))
            .collect(Collectors.joining(" "))
        + (same.size() > SHOWN_MAX
            ? " 'kubectl kv status' shows %d more of this kind.".formatted(same.size() - SHOWN_MAX)
            : "");
  }

  /**
   * The message of {@code Warning} is the operator's only memory of what it has shown. Later
   * reconciliations search it for the name in parentheses and for the command in quotes.
   */
  private static String message(WarningList.Warning warning) {
    return "%s (%s) %s%s"
        .formatted(
            warning.text(),
            warning.name(),
            warning.next(),
            warning.command().map(command -> " '" + command + "'.").orElse(""));
  }
}
