package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Effects.Persist;
import dev.kvorum.kvnode.raft.Message.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Drives one core in a test, and plays its peers, its clock and its disk. */
final class CoreDriver {

  static final long MILLI = 1_000_000;
  static final long SHARD = 1;
  static final Membership ONE_TWO_THREE = Membership.of(1L, 2L, 3L);

  final RaftCore core;
  final long id;
  private long now;
  private boolean diskIsHeld;
  private Optional<Persist> underWay = Optional.empty();
  private List<Message> sent = new ArrayList<>();
  final List<Effects.ReadReady> reads = new ArrayList<>();
  final List<Effects.Fetch> fetches = new ArrayList<>();
  final List<Long> snapshotsTo = new ArrayList<>();
  Optional<Persist> lastPersist = Optional.empty();

  CoreDriver(long id, RaftOptions options, RestoredState restoredState) {
    this.id = id;
    core = new RaftCore(SHARD, id, options, restoredState, new StartOptions(0, id));
  }

  /** Replica 1 of three, with entries of these terms in its log; it may vote at once. */
  static CoreDriver withLog(long term, long... terms) {
    var coreDriver =
        new CoreDriver(
            1, RaftOptions.DEFAULT, restored(ONE_TWO_THREE, new HardState(term, 0), terms));
    coreDriver.setClock(300);
    return coreDriver;
  }

  /** A replica of a group whose log is empty. */
  static RestoredState nothing(Membership members) {
    return restored(members, HardState.INITIAL);
  }

  static RestoredState restored(Membership members, HardState state, long... terms) {
    List<LogPosition> firsts = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      if (i == 0 || terms[i] != terms[i - 1]) {
        firsts.add(new LogPosition(i + 1, terms[i]));
      }
    }
    return new RestoredState(LogPosition.ZERO, members, List.of(), firsts, terms.length, 0, state);
  }

  /**
   * Replica 1 as the leader of a new group, elected by replica 2; its first entry is not committed
   * yet.
   */
  static CoreDriver leading(Membership members, RaftOptions options) {
    var coreDriver = new CoreDriver(1, options, nothing(members));
    coreDriver.elect();
    return coreDriver;
  }

  static CoreDriver leading() {
    return leading(ONE_TWO_THREE, RaftOptions.DEFAULT);
  }

  void elect() {
    passUntilSent(Message.PreVote.class);
    List<Long> others =
        core.status().members().voters().stream().filter(voter -> voter != id).toList();
    long asked = core.status().term() + 1;
    others.forEach(
        voter -> receive(new Message.PreVoteReply(from(voter), asked, Message.Verdict.GRANTED)));
    others.forEach(
        voter -> receive(new Message.VoteReply(from(voter), asked, Message.Verdict.GRANTED)));
  }

  Route from(long peer) {
    return new Route(SHARD, peer, id);
  }

  void receive(Message message) {
    core.receive(message);
    act();
  }

  /** Advances the time in ticks of 10 ms. */
  void pass(long millis) {
    for (long end = now + millis * MILLI; now < end; ) {
      setClock(now / MILLI + 10);
    }
  }

  void setClock(long millis) {
    now = millis * MILLI;
    core.tick(now);
    act();
  }

  long millis() {
    return now / MILLI;
  }

  void passUntilSent(Class<? extends Message> kind) {
    for (int i = 0; i < 200 && sent(kind).isEmpty(); i++) {
      pass(10);
    }
  }

  void holdDisk() {
    diskIsHeld = true;
  }

  /** Completes the write that is under way, sends the messages that waited for it, and goes on. */
  void releaseDisk() {
    diskIsHeld = false;
    finish();
    act();
  }

  /** Completes only the write that is under way; the next one waits again. */
  void syncOnce() {
    finish();
    act();
  }

  private void finish() {
    Persist persist = underWay.orElseThrow();
    underWay = Optional.empty();
    sent.addAll(persist.sendAfterSync());
    core.persisted(persist.end());
  }

  void act() {
    for (Effects effects = core.effects(); !effects.isEmpty(); effects = core.effects()) {
      sent.addAll(effects.sendNow());
      reads.addAll(effects.reads());
      fetches.addAll(effects.fetches());
      snapshotsTo.addAll(effects.snapshotsTo());
      effects.apply().ifPresent(range -> core.applied(range.last()));
      effects.persist().ifPresent(this::persist);
    }
  }

  private void persist(Persist persist) {
    underWay = Optional.of(persist);
    lastPersist = underWay;
    if (!diskIsHeld) {
      finish();
    }
  }

  /** The messages of a type that were sent since {@link #forgetSent}. */
  <M extends Message> List<M> sent(Class<M> kind) {
    return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  <M extends Message> M lastSent(Class<M> kind) {
    return sent(kind).getLast();
  }

  void forgetSent() {
    sent = new ArrayList<>();
  }

  /** Receives an append from leader 2 of this term: entries of these terms after a position. */
  void append(long term, LogPosition previous, long commit, long... terms) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      entries.add(command(previous.index() + 1 + i, terms[i]));
    }
    receive(new Message.Append(from(2), term, previous, entries, commit, 1));
  }

  static Entry command(long index, long term) {
    return new Entry(index, term, EntryKind.COMMAND, new byte[] {(byte) index, (byte) term});
  }

  static Entry membership(long index, long term, Membership members) {
    return new Entry(index, term, EntryKind.MEMBERSHIP, MembershipCodec.encode(members));
  }

  /** A peer acknowledges this leader's whole log and latest round. */
  void acknowledge(long peer) {
    long round =
        sent(Message.Heartbeat.class).stream().mapToLong(Message.Heartbeat::round).max().orElse(0);
    receive(new Message.Appended(from(peer), core.status().term(), core.status().last(), round));
  }

  void propose(int command) {
    core.propose(new byte[] {(byte) command});
    act();
  }

  /** Proposes this membership with the next epoch. */
  void change(Membership next) {
    core.changeMembership(next.at(core.status().members().epoch() + 1));
    act();
  }

  Optional<String> refusal(Membership next) {
    return core.refusal(next.at(core.status().members().epoch() + 1));
  }

  long leaseLeftMillis() {
    return (core.leaseUntilNanos() - now) / MILLI;
  }

  /** Lets time pass while the followers 2 and 3 answer the heartbeats of term 1. */
  void passAcknowledged(long millis) {
    for (long end = millis() + millis; millis() < end; ) {
      pass(50);
      long round = lastSent(Message.Heartbeat.class).round();
      receive(new Message.HeartbeatReply(from(2), 1, round));
      receive(new Message.HeartbeatReply(from(3), 1, round));
    }
  }
}
