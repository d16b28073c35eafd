package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/** An HTTPRoute of the Gateway API to the clients' Service. */
@ValidationRule(
    value = "!self.enabled || has(self.gateway)",
    message = "httpRoute.gateway must name the Gateway that the route is attached to")
@ValidationRule(
    value = "!has(self.path) || self.path.startsWith('/')",
    message = "httpRoute.path must begin with /")
@ValidationRule(
    value =
        "!has(self.hostnames) || self.hostnames.all(host, host.matches('"
            + IngressAccess.HOST
            + "'))",
    message =
        "httpRoute.hostnames must be names of lower-case letters, digits, dashes and dots, as"
            + " kv.example.com or *.example.com")
@JsonIgnoreProperties(ignoreUnknown = true)
public record RouteAccess(
    @JsonPropertyDescription("Whether to create an HTTPRoute.") @Default("false") Boolean enabled,
    @JsonPropertyDescription("The Gateway's name.") String gateway,
    @JsonPropertyDescription("The Gateway's namespace; without: the cluster's.")
        String gatewayNamespace,
    @JsonPropertyDescription("One listener of the Gateway; without: all that fit.")
        String sectionName,
    @JsonPropertyDescription("Without: any host.") @Size(max = 16)
        List<@Size(max = 253) String> hostnames,
    @JsonPropertyDescription(
            "A prefix, passed on to the nodes. They serve /kv and /watch, so /kv cuts off watches.")
        @Default("/")
        String path,
    @JsonPropertyDescription(
            "Give requests 65 s, and watches no limit. Not every Gateway supports that. Without: a"
                + " new route has timeouts, and an existing one stays as it is.")
        Boolean timeouts) {

  public RouteAccess {
    enabled = enabled != null && enabled;
    hostnames = hostnames == null ? List.of() : hostnames;
    path = path == null ? "/" : path;
  }
}
