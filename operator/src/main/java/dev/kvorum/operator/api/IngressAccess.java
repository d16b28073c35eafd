package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Map;

/** An Ingress to the clients' Service. */
@ValidationRule(
    value = "!has(self.path) || self.path.startsWith('/')",
    message = "ingress.path must begin with /")
@ValidationRule(
    value =
        "!has(self.host) || self.host == '' || (self.host.matches('"
            + IngressAccess.HOST
            + "') && !self.host.matches('^[0-9.]+$'))",
    message =
        "ingress.host must be a name of lower-case letters, digits, dashes and dots, as"
            + " kv.example.com or *.example.com, without http:// or a port")
@JsonIgnoreProperties(ignoreUnknown = true)
public record IngressAccess(
    @JsonPropertyDescription("Whether to create an Ingress.") @Default("false") Boolean enabled,
    @JsonPropertyDescription("Without: any host.") @Size(max = 253) String host,
    @JsonPropertyDescription("IngressClass; without: the default one.") String className,
    @JsonPropertyDescription(
            "A prefix, passed on to the nodes. They serve /kv and /watch, so /kv cuts off watches.")
        @Default("/")
        String path,
    @JsonPropertyDescription("The Secret with certificate and key for host.") String tlsSecretName,
    @JsonPropertyDescription(
            "True: accept that the Ingress has no certificate although requests carry tokens, as for a trial, or behind a load balancer that ends TLS.")
        Boolean plain,
    @JsonPropertyDescription(
            "Added to the Ingress. Unless they say otherwise, it has nginx.ingress.kubernetes.io/proxy-next-upstream: off.")
        Map<String, String> annotations) {

  /** The API server's format for the hosts of an Ingress and of an HTTPRoute. */
  static final String HOST =
      "^([*][.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";

  public IngressAccess {
    enabled = enabled != null && enabled;
    path = path == null ? "/" : path;
    annotations = annotations == null ? Map.of() : annotations;
  }
}
