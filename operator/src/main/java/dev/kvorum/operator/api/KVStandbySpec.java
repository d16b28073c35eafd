package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * The desired standby. Absent members are null. Its values become arguments of a pod that has an
 * administrator's token, so each has a strict form.
 */
@ValidationRule(
    value =
        "self.cluster == oldSelf.cluster && self.keyspace == oldSelf.keyspace &&"
            + " has(self.into) == has(oldSelf.into) && (!has(self.into) || self.into == oldSelf.into)",
    message = "cluster, keyspace and into can't be changed: create another KVStandby")
@ValidationRule(
    value = "!has(self.shards) || (self.shards >= 1 && self.shards <= 256)",
    message = "shards must be 1 to 256")
@ValidationRule(
    value =
        "!has(self.replicationFactor) || (self.replicationFactor >= 1 && self.replicationFactor % 2 == 1)",
    message = "replicationFactor must be odd")
@ValidationRule(
    value = "!has(self.replaceKeyspace) || self.replaceKeyspace >= 0",
    message = "replaceKeyspace must be an id, as kv keyspaces list shows it")
@ValidationRule(
    value =
        "!has(self.serviceName) || (has(self.source.cluster) && (!has(self.into) || self.into == self.keyspace))",
    message = "serviceName needs source.cluster, and the same name of the keyspace on both sides")
@ValidationRule(
    value =
        "!has(self.serviceName) || !has(self.source.cluster) ||"
            + " (self.serviceName != self.cluster && self.serviceName != self.source.cluster)",
    message = "serviceName must not be the name of either cluster, whose own Service has it")
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVStandbySpec(
    @JsonPropertyDescription("The KVCluster in the same namespace that gets the standby.")
        @Required
        @Size(max = 63)
        @Pattern(KVCluster.NAME)
        String cluster,
    @JsonPropertyDescription("The source keyspace. It needs a history with renewals.")
        @Required
        @Size(max = 63)
        @Pattern(KVRestoreSpec.KEYSPACE)
        String keyspace,
    @JsonPropertyDescription("The cluster that has the source keyspace.") @Required Source source,
    @JsonPropertyDescription("The name that the standby is to get; without: the source's.")
        @Size(max = 63)
        @Pattern(KVRestoreSpec.KEYSPACE)
        String into,
    @JsonPropertyDescription(
            "Of a new standby; without: that of the keyspace that has its name, or else the source's.")
        Engine engine,
    @JsonPropertyDescription("Of a new standby; without: as many as the source has.")
        Integer shards,
    @JsonPropertyDescription("Of a new standby; without: as for the engine.")
        Integer replicationFactor,
    @JsonPropertyDescription(
            "The id of a written keyspace that has the standby's name. The copier retires it, and the promotion drops it.")
        Integer replaceKeyspace,
    @JsonPropertyDescription(
            "A Service for applications that leads to the source's nodes, and after the promotion to the standby's. It outlives this resource.")
        @Size(max = 63)
        @Pattern("^[a-z]([-a-z0-9]*[a-z0-9])?$")
        String serviceName,
    @JsonPropertyDescription("What to do once with one standby.") Action action) {

  /** A cluster in the same namespace, or one elsewhere. */
  @ValidationRule(
      value = "has(self.cluster) != has(self.admin)",
      message = "name either a cluster of this namespace, or the admin ports of another one")
  @ValidationRule(
      value = "!has(self.secretName) || (has(self.admin) && !self.admin.contains('http://'))",
      message = "secretName needs admin with https, so that the token is encrypted")
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Source(
      @JsonPropertyDescription(
              "A KVCluster in the same namespace, which may be the standby's own. The operator provides the credentials.")
          @Size(max = 63)
          @Pattern(KVCluster.NAME)
          String cluster,
      @JsonPropertyDescription(
              "In place of cluster: admin ports with commas, as https://a.example:9443.")
          @Size(max = 1024)
          @Pattern("^" + Source.URL + "(," + Source.URL + ")*$")
          String admin,
      @JsonPropertyDescription(
              "For admin: a Secret with token, ca.crt and perhaps KVORUM_TLS_NAME, as that of a KVUser with admin: all.")
          @Size(max = 253)
          @Pattern(BackupLocation.NAME)
          String secretName) {
    static final String URL = "https?://([-.A-Za-z0-9]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?";
  }

  /** It names the standby's id, so an old manifest can't promote a later standby. */
  @ValidationRule(
      value = "!has(self.attempts) || (self.attempts >= 1 && self.type == 'Switch')",
      message = "attempts must be at least 1, and is only for a Switch")
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Action(
      @JsonPropertyDescription(
              "Switch loses nothing. ForcePromote loses the source's last writes, and doesn't stop the source. CopyAgain begins a new standby beside this one.")
          @Required
          Type type,
      @JsonPropertyDescription("Of the standby, as status.id shows it.") @Required Integer id,
      @JsonPropertyDescription(
              "How many switches the standby may have had in all; without: 1. Raise it to repeat one that has failed.")
          Integer attempts) {

    /** What happens to the standby. */
    public enum Type {
      @JsonProperty("Switch")
      SWITCH,
      @JsonProperty("ForcePromote")
      FORCE_PROMOTE,
      @JsonProperty("CopyAgain")
      COPY_AGAIN
    }
  }
}
