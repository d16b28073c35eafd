package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAdmissionVoters;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Whether this node may take part in its cluster. A permanent refusal by one node suspends it; then
 * a majority decides whether it goes on or must never act again. Both steps are needed:
 *
 * <ol>
 *   <li>A node that ended for good at the first refusal could be stopped by anybody who controls
 *       one address.
 *   <li>A node that went on until a majority refused it could be running on an old copy of its
 *       disk, and would vote together with nodes that have forgotten its later boots (safety rule
 *       3).
 * </ol>
 *
 * <p>The cluster map of a node that was away may be outdated: voters in it have left and others
 * have joined. So any node of the cluster may refuse it. Only voters may let it in, and new nodes
 * that answer at a voter's address.
 *
 * <p>Pure decisions, callable from any thread.
 */
final class ClusterMembership {

  /** The result of the answers so far. */
  sealed interface Verdict {

    /** Undecided. */
    record Open() implements Verdict {}

    record Member() implements Verdict {}

    /**
     * @param refusal one of the refusals, for its reason
     */
    record Ended(PeerRefusal refusal) implements Verdict {}
  }

  private record ReceivedRefusal(long node, PeerRefusal refusal) {}

  private final long self;
  private PeerAdmissionVoters admissionVoters = PeerAdmissionVoters.UNKNOWN;

  /**
   * Nodes that refused this one while a majority let it in; further refusals for the same reason
   * are ignored.
   */
  private final Map<Long, PeerRefusal.Reason> overruled = new HashMap<>();

  private volatile Optional<ReceivedRefusal> receivedRefusal = Optional.empty();

  private volatile boolean hasWithdrawn;

  ClusterMembership(long self) {
    this.self = self;
  }

  synchronized void setAdmissionVoters(PeerAdmissionVoters now) {
    admissionVoters = now;
  }

  /** A suspended node tells others only its identity, and accepts nothing from them. */
  boolean isSuspended() {
    return hasWithdrawn || receivedRefusal.isPresent();
  }

  /** Suspends this node for good: it knows that its disk is an old copy. */
  void withdraw() {
    hasWithdrawn = true;
  }

  boolean hasWithdrawn() {
    return hasWithdrawn;
  }

  /** Which node has refused this one, and why; empty while it isn't suspended. */
  Optional<String> reason() {
    return receivedRefusal.map(
        now -> "node " + PeerIdentity.name(now.node()) + " says: " + now.refusal().because());
  }

  /** Another node refuses this one. Returns whether that suspends this node now. */
  synchronized boolean refused(long node, PeerRefusal peerRefusal) {
    if (isSuspended() || peerRefusal.reason() == overruled.get(node)) {
      return false;
    }
    receivedRefusal = Optional.of(new ReceivedRefusal(node, peerRefusal));
    return true;
  }

  /** Another node has admitted this one again. */
  synchronized void admitted(long node) {
    overruled.remove(node);
  }

  /**
   * The nodes to ask at least. This node is not among them, as an old copy of its disk would vote
   * for itself. If there is at most one other voter, all nodes are asked.
   */
  synchronized List<Long> nodesToPoll() {
    List<Long> voters = admissionVoters.otherVoters(self);
    return voters.size() < 2 ? admissionVoters.otherNodes(self) : voters;
  }

  /**
   * @param answers those of one round, one per address
   */
  synchronized Verdict verdict(Collection<AdmissionAnswer> answers) {
    Map<Long, PeerRefusal> refusals = new HashMap<>();
    Set<Long> refusingPlaces = new HashSet<>();
    for (AdmissionAnswer answer : answers) {
      answer
          .refusal()
          .ifPresent(
              peerRefusal -> {
                refusals.put(answer.node(), peerRefusal);
                refusingPlaces.add(answer.place());
              });
    }
    boolean ended = provesEnd(refusals.size(), refusingPlaces);
    // There are too few answers, or voters and other nodes contradict each other.
    if (ended == isLetIn(answers)) {
      return new Verdict.Open();
    }
    return ended ? new Verdict.Ended(gravest(refusals.values())) : new Verdict.Member();
  }

  /** Ends the suspension: a majority has let this node in, which its disk has recorded. */
  synchronized void resume(Collection<AdmissionAnswer> answers) {
    receivedRefusal.ifPresent(by -> overruled.put(by.node(), by.refusal().reason()));
    answers.forEach(
        admissionAnswer ->
            admissionAnswer
                .refusal()
                .ifPresent(
                    peerRefusal -> overruled.put(admissionAnswer.node(), peerRefusal.reason())));
    receivedRefusal = Optional.empty();
  }

  /**
   * Whether enough nodes refuse this one to end it for good: as many as form a majority of meta's
   * voters, or those at the addresses of all other voters, as the cluster may have fewer nodes by
   * now than an old map has voters. A single refusal is never enough for a node that holds
   * replicas. No number is enough for the only voter: its disk has the only copy of meta, so an
   * operator must decide.
   */
  private boolean provesEnd(int refusals, Set<Long> refusingPlaces) {
    int majority = majorityOfSettledVoters();
    int needed = admissionVoters.holders().contains(self) ? Math.max(2, majority) : majority;
    List<Long> others = admissionVoters.otherVoters(self);
    boolean allRefuse = refusals >= 2 && refusingPlaces.containsAll(others);
    return !others.isEmpty() && (refusals >= needed || allRefuse);
  }

  /**
   * Meta keeps an odd number of voters. If all of four or six nodes vote, it is about to demote
   * one, and the map of a removed node may stay at that step for ever. That voter doesn't count.
   */
  private int majorityOfSettledVoters() {
    int voters = admissionVoters.voters().size();
    boolean oneTooMany = voters > 2 && voters % 2 == 0 && voters == admissionVoters.nodes().size();
    return (oneTooMany ? voters - 1 : voters) / 2 + 1;
  }

  /** Whether a majority of meta's voters lets this node in, or all others if fewer are left. */
  private boolean isLetIn(Collection<AdmissionAnswer> answers) {
    List<Long> voters = admissionVoters.otherVoters(self);
    List<Long> seats = voters.isEmpty() ? admissionVoters.otherNodes(self) : voters;
    long letIn =
        seats.stream()
            .flatMap(seat -> answerFor(seat, answers).stream())
            .filter(AdmissionAnswer::letsIn)
            .map(AdmissionAnswer::node)
            .distinct()
            .count();
    int majority = Math.max(admissionVoters.voters().size(), seats.size()) / 2 + 1;
    return letIn >= Math.clamp(majority, 1, Math.max(1, seats.size()));
  }

  /** The answer of this node, or else of one that is newer than the map and has its address. */
  private Optional<AdmissionAnswer> answerFor(long seat, Collection<AdmissionAnswer> answers) {
    List<AdmissionAnswer> own =
        answers.stream().filter(admissionAnswer -> admissionAnswer.node() == seat).toList();
    return own.stream()
        .filter(admissionAnswer -> !admissionAnswer.letsIn())
        .findFirst()
        .or(() -> own.stream().findFirst())
        .or(
            () ->
                answers.stream()
                    .filter(admissionAnswer -> admissionAnswer.place() == seat)
                    .filter(
                        admissionAnswer ->
                            !admissionVoters.nodes().contains(admissionAnswer.node()))
                    .findFirst());
  }

  /** Prefers a removal: it concerns the node's id, whatever disk it runs on. */
  private PeerRefusal gravest(Collection<PeerRefusal> refusals) {
    return refusals.stream()
        .filter(peerRefusal -> peerRefusal.reason() == PeerRefusal.Reason.REMOVED)
        .findFirst()
        .or(() -> refusals.stream().findFirst())
        .or(() -> receivedRefusal.map(ReceivedRefusal::refusal))
        .orElseThrow();
  }
}
