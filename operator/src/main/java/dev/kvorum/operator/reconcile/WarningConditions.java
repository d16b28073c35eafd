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
import java.util.stream.Collectors;

/**
 * Adds the nodes' own verdict to the conditions: the warnings of {@code kv status}, each by its
 * {@link WarningRule}. No step reads these conditions, so a lost shard holds up no restore, user,
 * keyspace or backup.
 *
 * @param warnings the worst first; empty if the node that was asked didn't answer
 */
record WarningConditions(Optional<List<NodeWarning>> warnings, ConditionMetadata metadata) {
  private static final String WARNING = "Warning";
  private static final String PREFIX = "Kvorum";
  private static final String SHARD_LOST = reason(WarningRule.SHARD_LOST);

  /** Of the warnings with one name, such as one for each node. */
  private static final int SHOWN_MAX = 3;

  /** The waits that don't end by themselves while a shard is lost. */
  private static final Set<String> ENDLESS_WAITS =
      Set.of(Reason.RECOVERING.word(), Reason.REPLICATING.word());

  /** All warnings of one name that have lasted long enough. */
  record Finding(String reason, Effect effect, String message) {}

  /** Returns the operator's own conditions as the warnings change them, and {@code Warning}. */
  List<Condition> addTo(List<Condition> own) {
    List<Finding> findings = findings();
    List<Condition> all = new ArrayList<>(own);
    all.replaceAll(
        each -> warnings.isPresent() ? changed(each, findings) : unlessWarnedBefore(each));
    if (warnings.isEmpty()) {
      all.add(
          before(WARNING)
              .filter(each -> each.getStatus().equals("True"))
              .map(this::renewed)
              .orElseGet(
                  () ->
                      metadata.unknown(
                          WARNING,
                          "NotAnswered",
                          "the node that was asked for warnings is silent")));
    } else if (!findings.isEmpty()) {
      all.add(metadata.condition(WARNING, true, findings.getFirst().reason(), messages(findings)));
    }
    return all;
  }

  /** The findings that the last status didn't have. Each gets an Event. */
  List<Finding> newFindings() {
    return findings().stream().filter(each -> !wasShown(each.reason())).toList();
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
                reason.equals(SHARD_LOST) ? 0 : findings.size(), // it causes other warnings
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
      case "Ready" -> troubled(own, false, from(Effect.NOT_READY, findings));
      case "Degraded" -> troubled(own, true, from(Effect.DEGRADED, findings));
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
  private Condition troubled(Condition own, boolean status, List<Finding> findings) {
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

  /** One answer that is missing must not make a cluster with a lost shard ready. */
  private Condition unlessWarnedBefore(Condition own) {
    return before(own.getType())
        .filter(each -> wasShown(each.getReason()))
        .filter(_ -> !own.getReason().equals(Reason.QUORUM_LOST.word()))
        .map(this::renewed)
        .orElse(own);
  }

  private Condition renewed(Condition last) {
    return metadata.condition(
        last.getType(), last.getStatus().equals("True"), last.getReason(), last.getMessage());
  }

  private boolean wasShown(String reason) {
    return before(WARNING)
        .filter(each -> each.getMessage().contains("(" + PREFIX + reason + ")"))
        .isPresent();
  }

  private Optional<Condition> before(String type) {
    return metadata.before().stream().filter(each -> each.getType().equals(type)).findFirst();
  }

  private static List<Finding> from(Effect least, List<Finding> findings) {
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

  private static String message(WarningList.Warning warning) {
    return "%s (%s) %s%s"
        .formatted(
            warning.text(),
            warning.name(),
            warning.next(),
            warning.command().map(command -> " '" + command + "'.").orElse(""));
  }
}
