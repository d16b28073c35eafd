package dev.kvorum.kvnode.cli.local;

import java.util.Optional;

/** The state of a node's process. */
sealed interface NodeProcessState {

  /** In words, for a table. */
  String description();

  /** Id of the process, while there is one. */
  default Optional<Long> livePid() {
    return switch (this) {
      case Running running -> Optional.of(running.pid);
      case Paused paused -> Optional.of(paused.pid);
      case Died died -> Optional.empty();
      case Stopped stopped -> Optional.empty();
    };
  }

  record Running(long pid) implements NodeProcessState {
    @Override
    public String description() {
      return "running";
    }
  }

  record Paused(long pid) implements NodeProcessState {
    @Override
    public String description() {
      return "paused";
    }
  }

  /** It ended without having been told to. */
  record Died(long pid) implements NodeProcessState {
    @Override
    public String description() {
      return "died";
    }
  }

  /** Stopped, or never started. */
  record Stopped() implements NodeProcessState {
    @Override
    public String description() {
      return "stopped";
    }
  }
}
