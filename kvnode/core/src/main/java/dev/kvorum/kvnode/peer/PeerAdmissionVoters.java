package dev.kvorum.kvnode.peer;

import java.util.List;

/**
 * The nodes that decide whether this node may take part, from the newest cluster map that it has.
 *
 * @param voters the nodes whose replicas of meta vote
 * @param nodes all of the cluster
 * @param holders the nodes that hold replicas or will get some
 */
public record PeerAdmissionVoters(List<Long> voters, List<Long> nodes, List<Long> holders) {

  public static final PeerAdmissionVoters UNKNOWN =
      new PeerAdmissionVoters(List.of(), List.of(), List.of());

  public List<Long> otherVoters(long than) {
    return voters.stream().filter(node -> node != than).toList();
  }

  public List<Long> otherNodes(long than) {
    return nodes.stream().filter(node -> node != than).toList();
  }
}
