package dev.kvorum.kvnode.backup;

import java.util.List;
import java.util.Map;

/**
 * The content of some keyspaces at one moment, without their rows. The HTTP API and manifests have
 * it as JSON with these names, and with ids as strings. Leaderless keyspaces are only listed.
 *
 * @param id names it in requests for pages
 * @param atMillis its moment by the wall clock
 * @param pauseMicros for how long the writes of a shard have waited at most
 * @param leftOut the keyspaces that were asked for with all others, and are not in it
 * @param keyspaceIds of all keyspaces that served then, by name; empty if they are unknown
 */
public record Cut(
    String id,
    String cluster,
    long atMillis,
    long pauseMicros,
    List<CutKeyspace> keyspaces,
    List<LeftOut> leftOut,
    Map<String, String> keyspaceIds) {

  public Cut(
      String id,
      String cluster,
      long atMillis,
      long pauseMicros,
      List<CutKeyspace> keyspaces,
      List<LeftOut> leftOut) {
    this(id, cluster, atMillis, pauseMicros, keyspaces, leftOut, Map.of());
  }

  /**
   * @param reason {@code leaderless}, {@code dropped}, {@code retired}, {@code new} while it is
   *     made or restored, or {@code no-renewals} in an increment
   */
  public record LeftOut(String name, String reason) {}
}
