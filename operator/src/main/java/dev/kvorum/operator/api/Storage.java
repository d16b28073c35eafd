package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/** The volume of each node. */
@ValidationRule(
    value = "isQuantity(self.size)",
    message = "storage.size must be a quantity, as 10Gi")
@ValidationRule(
    value = "!isQuantity(self.size) || quantity(self.size).asApproximateFloat() > 0.0",
    message = "storage.size must be above 0")
@JsonIgnoreProperties(ignoreUnknown = true)
public record Storage(
    @JsonPropertyDescription(
            "Of each node's volume, as 10Gi. It may grow, and go back while volumes haven't grown.")
        @Required
        @Size(max = 32)
        @Pattern(Quantities.LIMITS)
        @JsonDeserialize(using = Quantities.TextReader.class)
        String size,
    @JsonProperty("class") @JsonPropertyDescription("StorageClass; without: the default one.")
        String className,
    @JsonPropertyDescription(
            "Retain keeps a volume when its node leaves or the cluster is deleted; Delete doesn't.")
        @Default("Retain")
        Retention retain,
    @JsonPropertyDescription(
            "Give each volume's top folder to the nodes' user before a node starts, by a container"
                + " that may do just that, as root. For volumes that ignore fsGroup, as hostPath"
                + " and some NFS do, whose nodes say that /data can't be written.")
        @Default("false")
        Boolean chown) {

  public Storage {
    retain = retain == null ? Retention.RETAIN : retain;
    chown = chown != null && chown;
  }

  /** The policy for the volume of a node that has left or of a deleted cluster. */
  public enum Retention {
    @JsonProperty("Retain")
    RETAIN,
    @JsonProperty("Delete")
    DELETE
  }
}
