package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/**
 * The pods that may reach the nodes' admin port, besides the nodes and the operator.
 *
 * @param namespaces null if the spec has no list: then pods of any namespace may; an empty list
 *     allows none
 */
@ValidationRule(
    value =
        "!has(self.namespaces) ||"
            + " self.namespaces.all(name, name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))",
    message = "admin.namespaces must be names of namespaces, as monitoring")
@JsonIgnoreProperties(ignoreUnknown = true)
public record AdminAccess(
    @JsonPropertyDescription(
            "The namespaces whose pods with the label kvorum.dev/admin: \"true\" may reach the"
                + " port; [] for none. Without: pods with this label of any namespace. The nodes,"
                + " the operator and kubelet always may.")
        @Size(max = 64)
        List<@Size(max = 63) String> namespaces,
    @JsonPropertyDescription(
            "A Service NAME-admin for the TLS admin port 9443, as for the copier of a standby elsewhere. The NetworkPolicy then admits everybody to that port.")
        ServiceAccess service) {}
