package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;

/** The state of a standby and of its copier. Absent members are null. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVStandbyStatus(
    @JsonPropertyDescription("The generation of the spec that this status is about.")
        Long observedGeneration,
    @JsonPropertyDescription(
            "Waiting, Copying, Following, Switching, Stalled, Stopped, Promoting, Promoted or Unknown.")
        String phase,
    @JsonPropertyDescription("Accepted, Ready and Promoted; their message has the cause.")
        List<Condition> conditions,
    @JsonPropertyDescription("Of the standby, for spec.action.") String id,
    @JsonPropertyDescription(
            "Of earlier standbys with the same name, which stay until kv standby delete.")
        List<String> olderIds,
    @JsonPropertyDescription(
            "The moment of the source that the standby has. It is absent during the first copy and after the promotion.")
        String dataTime,
    @JsonPropertyDescription("The age of that moment when the operator last looked.")
        Long lagSeconds,
    @JsonPropertyDescription("The Job of the copier; kubectl logs shows its output.")
        String jobName,
    @JsonPropertyDescription("The id of the last action CopyAgain that was carried out.")
        String copiedAgain,
    @JsonPropertyDescription(
            "An action that named no standby, or one without a complete copy. It is not carried out later.")
        String lapsedAction)
    implements HasConditions {}
