package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.crd.generator.annotation.SchemaFrom;
import io.fabric8.kubernetes.client.CustomResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A resource that can be read whatever values it has. All resources of a kind arrive in one list or
 * watch, so an exception for one of them would stop the operator for all.
 *
 * <p>A member of the spec that has an unusable value is left out, and {@link #specProblem} names
 * the field. The other members still tell which cluster, user or keyspace the resource stands for.
 */
public abstract class KvorumResource<P, S> extends CustomResource<P, S> {

  private final Class<P> specType;
  private final Class<S> statusType;

  /** The framework copies a resource by way of JSON, and the copy must have the problems too. */
  @JsonProperty
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  @SchemaFrom(type = void.class)
  private final List<String> specProblems = new ArrayList<>();

  @JsonIgnore private final List<String> statusProblems = new ArrayList<>();

  KvorumResource(Class<P> specType, Class<S> statusType) {
    this.specType = specType;
    this.statusType = statusType;
  }

  /**
   * Names the fields that can't be used. If there are any, the spec is incomplete and must not be
   * carried out as it is: without {@code backup}, for example, the operator would end the backups.
   */
  public Optional<String> specProblem() {
    return specProblems.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", specProblems));
  }

  /** Whether this member of the spec is left out, and no other one is. */
  boolean lacksOnly(String member) {
    return !specProblems.isEmpty()
        && specProblems.stream().allMatch(each -> each.matches("(?s)spec\\." + member + "\\b.*"));
  }

  /** Names the fields of the status that were left out when this resource was read. */
  public List<String> statusProblems() {
    return List.copyOf(statusProblems);
  }

  @JsonSetter("spec")
  void readSpec(JsonNode json) {
    setSpec(LenientReader.read("spec", json, specType, specProblems::add));
  }

  @JsonSetter("status")
  void readStatus(JsonNode json) {
    setStatus(LenientReader.read("status", json, statusType, statusProblems::add));
  }
}
