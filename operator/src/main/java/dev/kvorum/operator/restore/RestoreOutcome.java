package dev.kvorum.operator.restore;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreSpec;
import dev.kvorum.operator.api.KVRestoreSpec.Replacement;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.backup.JobState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says what the state of its Job and the cluster's record mean for a restore. */
record RestoreOutcome(KVRestore restore, TargetCluster cluster, Optional<RestoreInfo> record) {

  static final String UNCHANGED = "No data was changed.";

  private static final int IDS_IN_MESSAGE_MAX = 4;

  /** A Job ends within this time after its record is completed, unless its pod is lost. */
  private static final Duration JOB_END_MAX = Duration.ofSeconds(30);

  /** The record decides: a pod may be killed after its last keyspace is open. */
  boolean isCompleted() {
    return record.filter(each -> each.phase().equals("completed")).isPresent();
  }

  RestoreState restored() {
    return new RestoreState(RestorePhase.COMPLETED, "Restored", source() + " is restored");
  }

  private RestoreState restored(JsonNode result) {
    String leftOut = names(result.path("leftOut"));
    String fewerReplicas = names(result.path("fewerReplicas"));
    RestoreState plain =
        PrefixRestore.of(restore)
            .map(
                prefix ->
                    prefix.completed(
                        source(
                            Optional.of(result.path("atMillis"))
                                .filter(JsonNode::isNumber)
                                .map(JsonNode::asLong)),
                        result))
            .orElseGet(this::restored);
    String reason =
        !leftOut.isEmpty()
            ? RestoreState.KEYSPACE_LEFT_OUT
            : !fewerReplicas.isEmpty() ? RestoreState.FEWER_REPLICAS : plain.reason();
    String message =
        plain.message()
            + naming(
                leftOut,
                " without the keyspaces %s: the backups lack them, and the log of the Job says why")
            + naming(
                fewerReplicas,
                ". The keyspaces %s have the cluster's replication factor: it has too few nodes for that in the backup");
    return new RestoreState(RestorePhase.COMPLETED, reason, message).withResult(result);
  }

  /** The remark with the names in it; nothing if there are none. */
  private static String naming(String names, String remark) {
    return names.isEmpty() ? "" : remark.replace("%s", names);
  }

  private static String names(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
  }

  /** Waits a moment for the Job's result, as only that names the keyspaces that it left out. */
  RestoreState restoredBy(JobState job, Instant now) {
    if (job instanceof JobState.Complete(_, JsonNode result)) {
      return restored(result);
    }
    boolean mayEndSoon = Duration.between(recordTime(), now).abs().compareTo(JOB_END_MAX) < 0;
    return mayEndSoon ? loading(List.of()) : restored();
  }

  private RestoreState loading(List<String> copies) {
    return RestoreState.running(
        "Loading",
        "Job %s loads the backup".formatted(RestoreJob.name(restore))
            + copies.stream().map(copy -> "; " + copy).collect(Collectors.joining()));
  }

  private Instant recordTime() {
    return Instant.ofEpochMilli(record.orElseThrow().updatedAtMillis());
  }

  RestoreState restoredEarlier() {
    return new RestoreState(
        RestorePhase.COMPLETED,
        "AlreadyRestored",
        "nothing was changed: a KVRestore of this name restored %s at %s. To restore it once more, choose another name"
            .formatted(source(), recordTime().truncatedTo(ChronoUnit.SECONDS)));
  }

  private String source() {
    return source(record.map(RestoreInfo::backupAtMillis));
  }

  private String source(Optional<Long> atMillis) {
    KVRestoreSpec spec = restore.getSpec();
    if (spec.before() == null) {
      return "backup " + spec.backup();
    }
    return atMillis
        .map(each -> "the point of " + Instant.ofEpochMilli(each).truncatedTo(ChronoUnit.SECONDS))
        .orElse("the last point before " + spec.before());
  }

  RestoreState of(JobState job) throws IOException {
    String name = "Job " + RestoreJob.name(restore);
    return switch (job) {
      case JobState.Starting _ -> RestoreState.starting(restore);
      case JobState.Stuck(String cause) ->
          RestoreState.running(KVRestoreStatus.STUCK, name + " can't start: " + cause);
      case JobState.Lost(String cause) ->
          RestoreState.running(KVRestoreStatus.RETRYING, name + " is replaced: " + cause);
      // Kubernetes marks a Job as failed a moment after its pod has ended.
      case JobState.Running(Optional<String> failure, Set<Integer> exitCodes)
          when failure.isPresent()
              && Collections.disjoint(exitCodes, RestoreJob.FINAL_EXIT_CODES) ->
          RestoreState.running(
              KVRestoreStatus.RETRYING,
              name + " tries again; its last attempt failed: " + failure.get());
      // The node that answered may not have the end of the record yet.
      case JobState.Complete(_, JsonNode result) when record.isEmpty() -> restored(result);
      case JobState.Running _, JobState.Complete _ ->
          loading(cluster.info().copyTexts("restore", "restore-check"));
      case JobState.Failed(String cause, Set<Integer> exitCodes) ->
          exitCodes.contains(RestoreJob.REFUSED) ? refused(cause) : failed(cause);
    };
  }

  /** Other ids don't help against every refusal: a keyspace may have another mode, for example. */
  private RestoreState refused(String cause) throws IOException {
    Optional<Replacement> named = Optional.ofNullable(restore.getSpec().replace());
    Set<String> names = new HashSet<>();
    named.ifPresent(replace -> replace.keyspaces().forEach(each -> names.add(each.name())));
    keyspaces()
        .filter(each -> !each.phase().equals("restored"))
        .forEach(each -> names.add(each.name()));
    Optional<Replacement> ids =
        Optional.of(cluster.idsOf(names))
            .filter(
                now -> named.map(given -> !covers(given, now)).orElse(!now.keyspaces().isEmpty()));
    return new RestoreState(
        RestorePhase.REFUSED,
        "Refused",
        sentence(cause.replace("--incomplete", "salvage.incomplete"))
            + " "
            + changes()
            + ids.map(RestoreOutcome::advice).orElse(""),
        record,
        ids,
        MissingNode.getInstance());
  }

  private static boolean covers(Replacement given, Replacement now) {
    return given.clusterId().equals(now.clusterId())
        && Set.copyOf(given.keyspaces()).equals(Set.copyOf(now.keyspaces()));
  }

  static String advice(Replacement ids) {
    String advice =
        " To keep the data of these keyspaces, restore each under another name, with spec.keyspace and spec.into."
            + " Replacing them drops all writes since the backup, also those made while the restore runs, so stop the writers first."
            + " To give up the data of these keyspaces, delete this KVRestore, and apply it with ";
    if (ids.keyspaces().size() > IDS_IN_MESSAGE_MAX) {
      return advice + "its status.replace as spec.replace; copy that first";
    }
    return advice
        + "'replace: {clusterId: %s, keyspaces: [%s]}'"
            .formatted(
                ids.clusterId(),
                ids.keyspaces().stream()
                    .map(each -> "{name: %s, id: \"%s\"}".formatted(each.name(), each.id()))
                    .collect(Collectors.joining(", ")));
  }

  /** The operator itself repeats the restore that a cluster begins with. */
  private RestoreState failed(String cause) {
    boolean isRepeated = restore.hasOwnerReferenceFor(cluster.resource().getMetadata().getUid());
    return new RestoreState(
        RestorePhase.FAILED,
        "Failed",
        sentence(cause)
            + " "
            + PrefixRestore.of(restore).map(PrefixRestore::changes).orElseGet(this::changes)
            + (isRepeated ? "" : " To try again, delete this KVRestore and apply it again"));
  }

  private String changes() {
    List<String> begun =
        keyspaces()
            .filter(each -> !each.phase().equals("pending"))
            .map(each -> each.name() + " is " + each.phase())
            .toList();
    return begun.isEmpty()
        ? UNCHANGED
        : "Keyspace %s; the others are unchanged.".formatted(String.join(", ", begun));
  }

  private Stream<RestoreInfo.KeyspaceProgress> keyspaces() {
    return record.stream().flatMap(each -> each.keyspaces().stream());
  }

  private static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }
}
