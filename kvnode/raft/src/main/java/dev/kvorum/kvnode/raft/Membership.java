package dev.kvorum.kvnode.raft;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The voters and learners of one Raft group. Immutable; successive memberships differ in one voter
 * at most (single-server changes, Raft thesis §4.1).
 *
 * @param epoch grows with every change, so that a change that was decided for an older membership
 *     can be refused (safety rule 16)
 */
public record Membership(SortedSet<Long> voters, SortedSet<Long> learners, long epoch) {

  /** The membership of a new replica that has yet to learn its group's members. */
  public static final Membership NONE = of();

  public Membership {
    voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
    learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
    for (Long learner : learners) {
      Invariant.check(!voters.contains(learner), "a replica is a voter or a learner, not both");
    }
  }

  public static Membership of(Long... voters) {
    return of(List.of(voters), List.of(), 0);
  }

  public static Membership of(Collection<Long> voters, Collection<Long> learners, long epoch) {
    return new Membership(new TreeSet<>(voters), new TreeSet<>(learners), epoch);
  }

  /** The same members with another epoch. */
  public Membership at(long epoch) {
    return new Membership(voters, learners, epoch);
  }

  /** Voters and learners. */
  public List<Long> all() {
    return Stream.concat(voters.stream(), learners.stream()).toList();
  }

  public boolean contains(long replica) {
    return voters.contains(replica) || learners.contains(replica);
  }

  /** The number of voters that form a majority. */
  public int majority() {
    return voters.size() / 2 + 1;
  }

  /**
   * Whether every majority of this membership shares a voter with every majority of the other (Raft
   * thesis §4.1).
   */
  public boolean differsByOneVoterFrom(Membership other) {
    var either = new TreeSet<>(voters);
    either.addAll(other.voters);
    var both = new TreeSet<>(voters);
    both.retainAll(other.voters);
    return either.size() - both.size() <= 1;
  }

  public Membership withVoter(long replica) {
    Membership without = without(replica);
    var more = new TreeSet<>(without.voters);
    more.add(replica);
    return new Membership(more, without.learners, epoch);
  }

  public Membership withLearner(long replica) {
    Membership without = without(replica);
    var more = new TreeSet<>(without.learners);
    more.add(replica);
    return new Membership(without.voters, more, epoch);
  }

  public Membership without(long replica) {
    var fewerVoters = new TreeSet<>(voters);
    var fewerLearners = new TreeSet<>(learners);
    fewerVoters.remove(replica);
    fewerLearners.remove(replica);
    return new Membership(fewerVoters, fewerLearners, epoch);
  }
}
