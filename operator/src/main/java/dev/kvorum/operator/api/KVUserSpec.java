package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/** A user's rights and limits. They are put back when somebody changes them elsewhere. */
@ValidationRule(
    value =
        "self.cluster == oldSelf.cluster && has(self.name) == has(oldSelf.name) &&"
            + " (!has(self.name) || self.name == oldSelf.name)",
    message = "cluster and name can't be changed: create another KVUser")
@ValidationRule(
    value = "self.cluster.matches('" + KVCluster.NAME + "')",
    message = "cluster must be the name of a KVCluster in the same namespace")
@ValidationRule(
    value =
        "!has(self.name) || self.name.matches("
            + "'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",
    message =
        "name must be of lower-case letters, digits, dashes and dots: a Secret is called after it")
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVUserSpec(
    @JsonPropertyDescription("The KVCluster in the same namespace.") @Required @Size(max = 63)
        String cluster,
    @JsonPropertyDescription("In the cluster; without: that of this resource.") @Size(max = 63)
        String name,
    @JsonPropertyDescription("The keys that the user may read or write.") @Size(max = 16)
        List<Grant> grants,
    @JsonPropertyDescription(
            "Rights on the admin port. view: read it. operate: change nodes, shards and"
                + " keyspaces. all: also drop keyspaces, and manage users. Without: none.")
        AdminRight admin,
    @JsonPropertyDescription("Beyond them the user gets 429. Without: none.") Limits limits) {

  public KVUserSpec {
    grants = grants == null ? List.of() : grants;
  }

  /** One without limits. */
  public KVUserSpec(String cluster, String name, List<Grant> grants, AdminRight admin) {
    this(cluster, name, grants, admin, null);
  }

  /** What a user may ask of each node. */
  @ValidationRule(
      value = "!has(self.requestsPerSecond) || self.requestsPerSecond >= 1",
      message = "requestsPerSecond must be at least 1: leave it out for no limit")
  @ValidationRule(
      value =
          "!has(self.bytesPerSecond) || self.bytesPerSecond.matches('^[1-9][0-9]{0,8}(Ki|Mi|Gi|k|M|G)?$')",
      message = "bytesPerSecond must be a whole quantity above 0, as 512Ki or 10Mi")
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Limits(
      @JsonPropertyDescription("On each node. Each line of a batch is a request.")
          Integer requestsPerSecond,
      @JsonPropertyDescription("On each node, in and out together, as 10Mi.") @Size(max = 32)
          String bytesPerSecond) {}

  /** Rights on the keys of a keyspace that begin with a prefix. */
  @ValidationRule(
      value = "self.keyspace == '*' || self.keyspace.matches('^[a-z][a-z0-9-]*$')",
      message = "keyspace must be a keyspace's name, or \"*\" for all")
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Grant(
      @JsonPropertyDescription("A keyspace, which need not exist yet, or \"*\" for all.")
          @Required
          @Size(max = 63)
          String keyspace,
      @JsonPropertyDescription("Up to 256 bytes; without: all keys.") @Size(max = 256)
          String prefix,
      @JsonPropertyDescription("read, write, or both.") @Required @Size(min = 1, max = 2)
          List<KeyRight> may) {}

  /** A permission on keys. */
  public enum KeyRight {
    @JsonProperty("read")
    READ,
    @JsonProperty("write")
    WRITE
  }

  /** A user's rights on the admin port. */
  public enum AdminRight {
    @JsonProperty("view")
    VIEW,
    @JsonProperty("operate")
    OPERATE,
    @JsonProperty("all")
    ALL
  }
}
