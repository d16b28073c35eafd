package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;

/** The progress and the result of a restore. Absent members are null. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVRestoreStatus(
    @JsonPropertyDescription("The generation of the spec that this status is about.")
        Long observedGeneration,
    @JsonPropertyDescription("Waiting, Running, Completed, Refused or Failed.") String phase,
    @JsonPropertyDescription(
            "Complete and Failed, as of a Job, and Ready, Reconciling and Stalled; their message has the cause.")
        List<Condition> conditions,
    @JsonPropertyDescription(
            "The id of the backup or increment. For spec.before, the Job reports it at its end, unless its pod is lost then.")
        String backup,
    @JsonPropertyDescription("The Job that loads the backup; kubectl logs shows its output.")
        String jobName,
    @JsonPropertyDescription("Of those in the backup: 2/3.") String keyspacesRestored,
    @JsonPropertyDescription("Of those in the backup: 41000/90000.") String keysLoaded,
    @JsonPropertyDescription("The progress of each keyspace.") List<KeyspaceProgress> keyspaces,
    @JsonPropertyDescription("If it was refused: the spec.replace that would let it go ahead.")
        KVRestoreSpec.Replacement replace,
    @JsonPropertyDescription("For spec.prefix: the counts of the Job's last attempt, at its end.")
        PrefixKeys prefixKeys,
    @JsonPropertyDescription(
            "What the Job has warned of, such as an older point than was asked for.")
        List<String> warnings)
    implements HasConditions {
  /** The reasons of a restore that hasn't ended, but may need a person. */
  public static final String STUCK = "Stuck";

  public static final String RETRYING = "Retrying";
  public static final String TARGET_MISSING = "TargetMissing";

  /** The keys of a prefix. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record PrefixKeys(
      @JsonPropertyDescription("How many were written, or would be without dryRun.") Long written,
      @JsonPropertyDescription(
              "How many existed: left alone, or with overwrite among the written. Of a leaderless keyspace only a dry run knows it.")
          Long existing,
      @JsonPropertyDescription("How many have expired since the backup, and are not written.")
          Long expired) {}

  /** A keyspace of the backup. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record KeyspaceProgress(
      @JsonPropertyDescription("Of the keyspace.") String name,
      @JsonPropertyDescription("pending, loading or restored.") String phase,
      @JsonPropertyDescription("How many the backup has.") Long keys,
      @JsonPropertyDescription("How many are loaded so far.") Long keysLoaded) {}
}
