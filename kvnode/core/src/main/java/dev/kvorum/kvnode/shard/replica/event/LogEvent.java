package dev.kvorum.kvnode.shard.replica.event;

import java.lang.System.Logger.Level;
import java.util.Locale;

/** The events that the {@link EventLog} writes lines for. */
enum LogEvent {
  LEADER_ELECTED(Level.INFO),
  LEADER_STEPPED_DOWN(Level.INFO),
  MEMBERSHIP_CHANGED(Level.INFO),
  SNAPSHOT_SENT(Level.INFO),
  SNAPSHOT_INSTALLED(Level.INFO),
  SHARD_SPLIT(Level.INFO),
  SHARD_MERGED(Level.INFO),
  SLOW_DISK(Level.WARNING),
  SLOW_REQUEST(Level.WARNING),
  TRACED_SLOW_REQUEST(Level.WARNING),
  CLOCK_JUMP(Level.INFO),
  WRONG_DATE(Level.WARNING),
  NO_AGREED_DATE(Level.WARNING),
  OUTAGE_UNDECIDED(Level.WARNING),
  OUTAGE_COUNTED(Level.INFO),
  WAS_AWAY(Level.WARNING),
  NODE_SILENT(Level.INFO),
  NODE_BACK(Level.INFO),
  REPLICAS_DIFFER(Level.WARNING),
  REPLICA_DAMAGED(Level.WARNING),
  REPLICA_REBUILT(Level.INFO);

  private final Level level;
  private final String kind = name().toLowerCase(Locale.ROOT).replace('_', '-');

  LogEvent(Level level) {
    this.level = level;
  }

  Level level() {
    return level;
  }

  /** Its name as one word. */
  String kind() {
    return kind;
  }

  /** The beginning of its lines. */
  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
