package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;

/** The state that the operator observed last. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVUserStatus(
    @JsonPropertyDescription("The generation of the spec that this status is about.")
        Long observedGeneration,
    @JsonPropertyDescription("Ready and Accepted.") List<Condition> conditions,
    @JsonPropertyDescription("The Secret with the token, the endpoint and the CA.")
        String secretName,
    @JsonPropertyDescription("The id of its token, as kv users list shows it. It is no secret.")
        String tokenId,
    @JsonPropertyDescription(
            "Nodes that have not confirmed the last change. They may still go by the former"
                + " rights, and take a revoked token.")
        List<String> silentNodes)
    implements HasConditions {}
