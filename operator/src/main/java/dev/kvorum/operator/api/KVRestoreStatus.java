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
        KVRestoreSpec.Replacement replace)
    implements HasConditions {
  /** The reasons of a restore that hasn't ended, but may need a person. */
  public static final String STUCK = "Stuck";

  public static final String RETRYING = "Retrying";
  public static final String TARGET_MISSING = "TargetMissing";

  /** A keyspace of the backup. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record KeyspaceProgress(
      @JsonPropertyDescription("Of the keyspace.") String name,
      @JsonPropertyDescription("pending, loading or restored.") String phase,
      @JsonPropertyDescription("How many the backup has.") Long keys,
      @JsonPropertyDescription("How many are loaded so far.") Long keysLoaded) {}
}
