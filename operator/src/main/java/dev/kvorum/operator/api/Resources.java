package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;

/** CPU and memory of a node. The node divides the limit of memory into heap and caches. */
@ValidationRule(
    value =
        "!has(self.requests) || !('memory' in self.requests) ||"
            + " !isQuantity(string(self.requests['memory'])) ||"
            + " (has(self.limits) && 'memory' in self.limits && !isQuantity(string(self.limits['memory']))) ||"
            + " quantity(string(self.requests['memory'])).compareTo(quantity("
            + "has(self.limits) && 'memory' in self.limits ? string(self.limits['memory']) : '1Gi'"
            + ")) <= 0",
    message =
        "resources.requests.memory must not be over resources.limits.memory, which is 1Gi unless"
            + " given")
@ValidationRule(
    value =
        "!has(self.requests) || !('cpu' in self.requests) || !has(self.limits) ||"
            + " !('cpu' in self.limits) || !isQuantity(string(self.requests['cpu'])) ||"
            + " !isQuantity(string(self.limits['cpu'])) || quantity(string(self.requests['cpu'])).compareTo("
            + "quantity(string(self.limits['cpu']))) <= 0",
    message = "resources.requests.cpu must not be over resources.limits.cpu")
@ValidationRule(
    value =
        "!has(self.limits) || !('memory' in self.limits) ||"
            + " !isQuantity(string(self.limits['memory'])) ||"
            + " quantity(string(self.limits['memory'])).compareTo(quantity('256Mi')) >= 0",
    message = "resources.limits.memory must be at least 256Mi: a node doesn't start with less")
@JsonIgnoreProperties(ignoreUnknown = true)
public record Resources(
    @JsonPropertyDescription("As for a container of Kubernetes.") Map<String, Quantity> requests,
    @JsonPropertyDescription("As for a container of Kubernetes.") Map<String, Quantity> limits) {

  public Resources {
    requests = requests == null ? Map.of() : requests;
    limits = limits == null ? Map.of() : limits;
  }
}
