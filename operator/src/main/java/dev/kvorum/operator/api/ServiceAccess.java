package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;

/** The clients' Service, or that of the TLS admin port. Neither has the peer port. */
@ValidationRule(
    value =
        "!has(self.loadBalancerSourceRanges) || (has(self.type) && self.type == 'LoadBalancer')",
    message = "service.loadBalancerSourceRanges needs service.type: LoadBalancer")
@JsonIgnoreProperties(ignoreUnknown = true)
public record ServiceAccess(
    @JsonPropertyDescription("Without: ClusterIP. The others let clients in from outside.")
        Type type,
    @JsonPropertyDescription("The networks that the load balancer admits, as 10.0.0.0/8.")
        List<String> loadBalancerSourceRanges,
    @JsonPropertyDescription("Added to the Service.") Map<String, String> labels,
    @JsonPropertyDescription("Added to the Service.") Map<String, String> annotations) {

  public static final ServiceAccess DEFAULT = new ServiceAccess(null, null, null, null);

  public ServiceAccess {
    loadBalancerSourceRanges =
        loadBalancerSourceRanges == null ? List.of() : loadBalancerSourceRanges;
    labels = labels == null ? Map.of() : labels;
    annotations = annotations == null ? Map.of() : annotations;
  }

  /** Kubernetes' types of Services that select pods. */
  public enum Type {
    @JsonProperty("ClusterIP")
    CLUSTER_IP("ClusterIP"),
    @JsonProperty("NodePort")
    NODE_PORT("NodePort"),
    @JsonProperty("LoadBalancer")
    LOAD_BALANCER("LoadBalancer");

    private final String text;

    Type(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }
}
