package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;

/** How the nodes of a cluster are spread. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TopologySpread(
    @JsonPropertyDescription("The label of Kubernetes nodes whose values fail apart.")
        @Default(TopologySpread.DEFAULT_KEY)
        String key,
    @JsonPropertyDescription("Rather leave a pod waiting than put two where they fail together.")
        @Default("false")
        Boolean required,
    @JsonPropertyDescription(
            "Spread pods and the replicas of each shard over topology.kubernetes.io/zone, where"
                + " Kubernetes nodes have that label. Without: as the cluster was created, and"
                + " true for a new one.")
        Boolean zones) {

  public static final String DEFAULT_KEY = "kubernetes.io/hostname";
  public static final String ZONE_KEY = "topology.kubernetes.io/zone";

  public TopologySpread {
    key = key == null ? DEFAULT_KEY : key;
    required = required != null && required;
  }
}
