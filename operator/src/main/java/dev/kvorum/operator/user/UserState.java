package dev.kvorum.operator.user;

import dev.kvorum.client.admin.AccessChange;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.KVUserStatus;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.reconcile.ConditionMetadata;
import dev.kvorum.operator.reconcile.ResourceProblems;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The observed state of a user.
 *
 * @param isAccepted whether the spec can be carried out
 * @param reason of both conditions, a word
 * @param tokenId present if the user has its rights, and its Secret has this token
 * @param silentNodes those that have not confirmed the last change, if the user is ready
 */
record UserState(
    boolean isAccepted,
    String reason,
    String message,
    Optional<String> tokenId,
    List<String> silentNodes) {

  static UserState ready(String tokenId, List<String> silentNodes) {
    return silentNodes.isEmpty()
        ? new UserState(
            true, "Active", "the Secret has a valid token", Optional.of(tokenId), silentNodes)
        : new UserState(
            true,
            "NodesSilent",
            "the Secret has a valid token, but these nodes may still go by former rights and tokens: "
                + String.join(", ", silentNodes),
            Optional.of(tokenId),
            silentNodes);
  }

  static UserState refused(String reason, String message) {
    return new UserState(false, reason, message, Optional.empty(), List.of());
  }

  static UserState waiting(String reason, String message) {
    return new UserState(true, reason, message, Optional.empty(), List.of());
  }

  /** The state after an exception, which doesn't make a refused resource accepted. */
  static UserState failed(KVUser resource, String why) {
    return HasConditions.refusal(resource.getStatus()).isPresent()
        ? refused(ResourceProblems.RECONCILE_FAILED, why)
        : waiting(ResourceProblems.RECONCILE_FAILED, why);
  }

  /** The state after a node's answer that is no success. */
  static UserState of(AdminResponse<?> failure) {
    return failure.isRefusal()
        ? refused("Refused", failure.why())
        : waiting("NotServed", failure.why());
  }

  /** The pods that an answer names as silent. */
  static List<String> silentNodes(String cluster, AdminResponse<?> answer) {
    return answer.as(AccessChange.class).silentNodes().stream()
        .map(node -> ObjectNames.pod(cluster, node.ordinal()))
        .toList();
  }

  /** The silent nodes in the resource's status. */
  static List<String> silentNodes(KVUser resource) {
    return Optional.ofNullable(resource.getStatus())
        .map(KVUserStatus::silentNodes)
        .orElse(List.of());
  }

  /** The Secret's name stays in the status once the resource has been ready. */
  static boolean wasReady(KVUser resource) {
    return resource.getStatus() != null && resource.getStatus().secretName() != null;
  }

  /** Whether a check every few seconds would be of no use. A node may be silent for days. */
  boolean rests() {
    return !isAccepted || tokenId.isPresent();
  }

  /** Silent nodes stay in the status until an answer says otherwise. */
  KVUserStatus asStatusOf(KVUser resource, Instant now) {
    long generation = resource.getMetadata().getGeneration();
    var metadata =
        new ConditionMetadata(
            generation,
            Optional.ofNullable(resource.getStatus())
                .map(KVUserStatus::conditions)
                .orElse(List.of()),
            now);
    List<String> silent = tokenId.isPresent() ? silentNodes : silentNodes(resource);
    return new KVUserStatus(
        generation,
        List.of(
            metadata.condition("Accepted", isAccepted, reason, message),
            metadata.condition("Ready", tokenId.isPresent(), reason, message)),
        tokenId.isPresent() || wasReady(resource) ? TokenSecret.name(resource) : null,
        tokenId.orElse(null),
        silent.isEmpty() ? null : silent);
  }
}
