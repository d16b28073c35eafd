package dev.kvorum.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** How far a Job that runs {@code kv backup} has come. */
public sealed interface JobState {

  /** No container has run yet, and Kubernetes reports no problem. */
  record Starting() implements JobState {}

  /** Its pod can't be created or started. Kubernetes keeps trying. */
  record Stuck(String cause) implements JobState {}

  /** Its last pod is on a machine that doesn't confirm the pod's end, so it may still run. */
  record Lost(String cause) implements JobState {}

  /**
   * An attempt runs, or the next one is about to.
   *
   * @param earlierFailure why the last attempt failed
   * @param exitCodes of the attempts that have ended
   */
  record Running(Optional<String> earlierFailure, Set<Integer> exitCodes) implements JobState {}

  /**
   * @param result the termination message; a missing node if the pod is gone or has left none
   */
  record Complete(Instant time, JsonNode result) implements JobState {}

  /** No more attempts follow. */
  record Failed(String cause, Set<Integer> exitCodes) implements JobState {}
}
