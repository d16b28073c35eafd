package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;

/** Whether requests need a token and a right. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Access(
    @JsonPropertyDescription(
            "Open: everybody may do everything. Observe: the same, and nodes count what Enforced"
                + " would refuse. Enforced: a request needs the token of a user who has the right;"
                + " it needs tls.nodes: Required.")
        @Default("Open")
        Mode mode) {

  public Access {
    mode = mode == null ? Mode.OPEN : mode;
  }

  /** How nodes treat a request that lacks a token or a right. */
  public enum Mode {
    @JsonProperty("Open")
    OPEN,
    @JsonProperty("Observe")
    OBSERVE,
    @JsonProperty("Enforced")
    ENFORCED
  }
}
