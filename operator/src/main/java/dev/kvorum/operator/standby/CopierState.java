package dev.kvorum.operator.standby;

import java.util.Optional;

/** Whether the copier of a standby works. */
sealed interface CopierState {
  String STARTING = "CopierStarting";
  String RETRYING = "CopierRetrying";
  String STUCK = "CopierStuck";

  /**
   * Its pod runs.
   *
   * @param earlierFailure why the pod before has ended
   */
  record Runs(Optional<String> earlierFailure) implements CopierState {}

  /** No pod runs now, and one will as soon as it can. */
  record Down(Cause cause) implements CopierState {}

  /** It has ended, and another attempt would not help. */
  record Failed(Cause cause) implements CopierState {}

  /** It has seen its standby promoted. */
  record Finished() implements CopierState {}

  static CopierState down(String reason, String message) {
    return new Down(new Cause(reason, message));
  }

  /** Why no copier runs. */
  default Optional<Cause> absence() {
    return switch (this) {
      case Runs _ -> Optional.empty();
      case Down(Cause cause) -> Optional.of(cause);
      case Failed(Cause cause) -> Optional.of(cause);
      case Finished _ ->
          Optional.of(
              new Cause(
                  "CopierEnded",
                  "the copier has ended after a promotion, but the cluster shows no such keyspace: delete the Job to begin a new standby"));
    };
  }
}
