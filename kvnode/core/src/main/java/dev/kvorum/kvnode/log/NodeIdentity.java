package dev.kvorum.kvnode.log;

import java.util.Map;
import java.util.Optional;

/**
 * The node's identity as stored in {@code node.json}.
 *
 * @param nodeId a random 64-bit number, shown and stored as unsigned
 * @param clusterId empty until the node has bootstrapped or joined a cluster; it never changes
 *     afterwards
 * @param bootCounter number of starts with this disk, from 1. If peers know a higher one, the data
 *     directory is a restored copy (safety rule 3)
 * @param machineBoot the id of the machine's boot in which the node started last; empty if the
 *     machine has none
 * @param run whether a process uses the disk, or has ended without a clean stop
 * @param log whether the log was created; if so, a start requires it
 * @param level the feature level that the node's cluster may use: builds that don't know it must
 *     not open the disk
 * @param foundedBy the newest feature level of the build with which the node founded its cluster; 0
 *     if it has joined, or if another build has started it since. Builds before level 7 drop it
 *     when they start
 * @param peerTimes by the id of the other node; empty below feature level 7
 */
public record NodeIdentity(
    long nodeId,
    Optional<String> clusterId,
    long bootCounter,
    Optional<String> machineBoot,
    Run run,
    Log log,
    int level,
    int foundedBy,
    Map<Long, PeerTimes> peerTimes) {

  /** Whether the last process has stopped cleanly. */
  public enum Run {
    RUNNING,
    STOPPED
  }

  /** Whether {@code wal/} was created. */
  public enum Log {
    NONE,
    BEGUN
  }

  static NodeIdentity fresh(long nodeId) {
    return new NodeIdentity(
        nodeId,
        Optional.empty(),
        0,
        Optional.empty(),
        Run.STOPPED,
        Log.NONE,
        FeatureLevel.FIRST,
        0,
        Map.of());
  }

  /** The node id as text for files, names and messages. */
  public String nodeName() {
    return Long.toUnsignedString(nodeId);
  }

  NodeIdentity started(Optional<String> machine) {
    return new NodeIdentity(
        nodeId, clusterId, bootCounter + 1, machine, Run.RUNNING, log, level, foundedBy, peerTimes);
  }

  boolean isOlderThan(NodeIdentity other) {
    return nodeId == other.nodeId && (bootCounter < other.bootCounter || hasShownLessThan(other));
  }

  private boolean hasShownLessThan(NodeIdentity other) {
    return peerTimes.entrySet().stream()
        .anyMatch(
            own ->
                own.getValue().shown()
                    < other.peerTimes.getOrDefault(own.getKey(), PeerTimes.NONE).shown());
  }

  NodeIdentity stopped() {
    return new NodeIdentity(
        nodeId, clusterId, bootCounter, machineBoot, Run.STOPPED, log, level, foundedBy, peerTimes);
  }

  NodeIdentity member(String cluster) {
    return new NodeIdentity(
        nodeId,
        Optional.of(cluster),
        bootCounter,
        machineBoot,
        run,
        log,
        level,
        foundedBy,
        peerTimes);
  }

  NodeIdentity withFoundedBy(int build) {
    return new NodeIdentity(
        nodeId, clusterId, bootCounter, machineBoot, run, log, level, build, peerTimes);
  }

  NodeIdentity withLog() {
    return new NodeIdentity(
        nodeId, clusterId, bootCounter, machineBoot, run, Log.BEGUN, level, foundedBy, peerTimes);
  }

  NodeIdentity withLevel(int raised) {
    return new NodeIdentity(
        nodeId, clusterId, bootCounter, machineBoot, run, log, raised, foundedBy, peerTimes);
  }

  NodeIdentity with(Map<Long, PeerTimes> times) {
    return new NodeIdentity(
        nodeId, clusterId, bootCounter, machineBoot, run, log, level, foundedBy, Map.copyOf(times));
  }
}
