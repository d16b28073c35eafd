package dev.kvorum.operator.standby;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.operator.api.KVStandby;
import java.util.Locale;

/** The phase in the status of a KVStandby. */
enum StandbyPhase {
  /** The cluster has no standby yet. */
  WAITING,
  COPYING,
  FOLLOWING,
  SWITCHING,
  /** The standby gets no changes now, and may get them again without a person's help. */
  STALLED,
  /** The standby gets no changes until a person acts. */
  STOPPED,
  PROMOTING,
  /** The standby has become an ordinary keyspace. No other phase follows. */
  PROMOTED,
  /** The operator can't see the standby. */
  UNKNOWN;

  static boolean isPromoted(KVStandby resource) {
    return resource.getStatus() != null && PROMOTED.text().equals(resource.getStatus().phase());
  }

  static StandbyPhase of(StandbyInfo standby) {
    return switch (standby.phase()) {
      case "copying" -> COPYING;
      case "following" -> FOLLOWING;
      case "switching" -> SWITCHING;
      case "stalled" -> STALLED;
      case "stopped" -> STOPPED;
      case "promoting" -> PROMOTING;
      case "switched", "forced" -> PROMOTED;
      default -> UNKNOWN; // of a later version
    };
  }

  /** Whether the keyspace may move to the other side at any moment. */
  boolean isHandingOver() {
    return this == SWITCHING || this == PROMOTING;
  }

  String text() {
    return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
  }
}
