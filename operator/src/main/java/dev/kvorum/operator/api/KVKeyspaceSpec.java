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

/**
 * The desired state of a keyspace. Settings that are named here are put back when somebody changes
 * them elsewhere; others are left alone.
 */
@ValidationRule(
    value = "self.cluster == oldSelf.cluster && has(self.name) == has(oldSelf.name)",
    message = "cluster and name can't be changed: create another KVKeyspace")
@ValidationRule(
    value = "!has(self.name) || !has(oldSelf.name) || self.name == oldSelf.name",
    message = "name can't be changed: create another KVKeyspace")
@ValidationRule(
    value = "!has(self.name) || self.name.matches('^[a-z][a-z0-9-]{0,62}$')",
    message = "name must have up to 63 characters of a-z, 0-9 and -, and begin with a letter")
@ValidationRule(
    value = "!has(self.shards) || (self.shards >= 1 && self.shards <= 256)",
    message = "shards must be 1 to 256")
@ValidationRule(
    value =
        "!has(self.defaultTtl) || self.defaultTtl == 'none' ||"
            + " self.defaultTtl.matches('"
            + DurationFormat.GO_WITH_DAYS
            + "')",
    message = "defaultTtl must be a duration from 1s to 3650d with its unit, as 30m, or none")
@ValidationRule(
    value =
        "!has(self.history) || self.history == 'none' ||"
            + " self.history.matches('"
            + DurationFormat.GO_WITH_DAYS
            + "')",
    message = "history must be a duration from 1m to 7d with its unit, as 1h, or none")
@ValidationRule(
    value =
        "!has(self.historyKeeps) || self.historyKeeps == 'keys' || (has(self.history) && self.history != 'none')",
    message = "historyKeeps needs a history, as 1h")
@ValidationRule(
    value = "!has(self.quota) || isQuantity(self.quota)",
    message = "quota must be a quantity, as 10Gi, or 0 for none")
@ValidationRule(
    value =
        "!has(self.keepDropped) || self.keepDropped.matches('^(([12]?[0-9]|30)d|([1-6]?[0-9]?[0-9]|7[01][0-9]|720)h)$')",
    message = "keepDropped must be whole hours or days from 0h to 30d, as 24h or 7d")
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVKeyspaceSpec(
    @JsonPropertyDescription("The KVCluster in the same namespace.")
        @Required
        @Size(max = 63)
        @Pattern(KVCluster.NAME)
        String cluster,
    @JsonPropertyDescription("In the cluster; without: that of this resource.") @Size(max = 63)
        String name,
    @JsonPropertyDescription(
            "1 to 256; without: 1 at first. The KVCluster sets the shards of default.")
        Integer shards,
    @JsonPropertyDescription("How long keys live that are written without a TTL, as 30m, or none.")
        @Size(max = 32)
        String defaultTtl,
    @JsonPropertyDescription("How long changes are kept for watches, as 1h, or none.")
        @Size(max = 32)
        String history,
    @JsonPropertyDescription(
            "Increments need renewals, and watches of all changes values. Without: keys at first.")
        HistoryKeeps historyKeeps,
    @JsonPropertyDescription(
            "Size of all replicas above which puts are refused, as 10Gi; 0 for none.")
        @Size(max = 32)
        @Pattern(Quantities.LIMITS)
        @JsonDeserialize(using = Quantities.TextReader.class)
        String quota,
    @JsonPropertyDescription("Whether nodes log who writes which key. Without: false at first.")
        Boolean logWrites,
    @JsonPropertyDescription(
            "Whether writes are refused. Without: false at first, and then what kv keyspaces set has chosen.")
        Boolean readOnly,
    @JsonPropertyDescription(
            "Can't be changed; without: raft. In leaderless, shards can't be either.")
        KeyspaceMode mode,
    @JsonPropertyDescription("Only a standby or a copy changes it; without: that of the cluster.")
        Engine engine,
    @JsonPropertyDescription(
            "Odd; without: that of the cluster at first. In leaderless it can't be changed. The KVCluster sets that of default.")
        Integer replicationFactor,
    @JsonPropertyDescription(
            "Retain leaves the keyspace in the cluster when this resource is deleted; Delete drops"
                + " it, and its data can be restored for the time of keepDropped. A resource that was never accepted drops nothing.")
        @Default("Retain")
        DeletionPolicy deletionPolicy,
    @JsonPropertyDescription(
            "How long the data stays after deletionPolicy Delete has dropped the keyspace, in whole hours or days from 0h to 30d. Without: 7d.")
        @Size(max = 4)
        String keepDropped) {

  public KVKeyspaceSpec {
    deletionPolicy = deletionPolicy == null ? DeletionPolicy.RETAIN : deletionPolicy;
  }

  /** What the history has. Each includes the one before. */
  public enum HistoryKeeps {
    @JsonProperty("keys")
    KEYS,
    @JsonProperty("renewals")
    RENEWALS,
    @JsonProperty("values")
    VALUES
  }

  /** The policy for the keyspace when its resource is deleted. */
  public enum DeletionPolicy {
    @JsonProperty("Retain")
    RETAIN,
    @JsonProperty("Delete")
    DELETE
  }
}
