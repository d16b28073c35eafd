package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * Encryption, and the certificate by which nodes know each other.
 *
 * @param secretName null: the operator issues the certificate
 */
@ValidationRule(
    value = "self.clients != 'Required' || self.nodes != 'Disabled'",
    message = "tls.clients: Required needs tls.nodes: Preferred or Required, which open port 8443")
@ValidationRule(
    value = "!has(self.secretName) || self.secretName.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')",
    message = "tls.secretName must be the name of a Secret in the cluster's namespace")
@JsonIgnoreProperties(ignoreUnknown = true)
public record Tls(
    @JsonPropertyDescription(
            "Required: nodes talk to each other by mutual TLS only. Preferred: they take plain"
                + " connections, too. Both open ports 8443 and 9443. A running cluster goes from"
                + " Disabled over Preferred to Required, and back the same way.")
        @Default("Disabled")
        Nodes nodes,
    @JsonPropertyDescription(
            "Required: port 8080 answers /health only, and clients use 8443. No other plain port carries rows either.")
        @Default("Optional")
        Clients clients,
    @JsonPropertyDescription(
            "A Secret with tls.crt, tls.key and ca.crt that somebody else renews, for the name"
                + " NAME-peers.NAMESPACE.svc. Without: the operator has a CA of its own, and"
                + " writes the Secret NAME-tls.")
        @Size(max = 253)
        String secretName) {

  public Tls {
    nodes = nodes == null ? Nodes.DISABLED : nodes;
    clients = clients == null ? Clients.OPTIONAL : clients;
  }

  /** TLS between nodes. No value is called Off, which YAML 1.1 reads as false. */
  public enum Nodes {
    @JsonProperty("Disabled")
    DISABLED,
    @JsonProperty("Preferred")
    PREFERRED,
    @JsonProperty("Required")
    REQUIRED
  }

  /** TLS between clients and nodes. */
  public enum Clients {
    @JsonProperty("Optional")
    OPTIONAL,
    @JsonProperty("Required")
    REQUIRED
  }
}
