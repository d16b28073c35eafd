package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.machine.register.RegisterState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Compares a leaderless replica here with others, page by page in the order of the keys, in one
 * epoch. Of pages that are the same only the digest is sent.
 */
final class ReplicaComparison {

  private static final StepSize ROWS_MAX = new StepSize("rows of a leaderless comparison", 1024, 1);
  private static final StepSize BYTES_MAX =
      new StepSize("bytes of a leaderless comparison", 256 << 10, 16);
  private static final int ATTEMPTS = 2;

  /** How long it rests after each page, as a multiple of the time that the page took. */
  private static final int REST = 19;

  private static final int URGENT_REST = 1;

  /** So that it doesn't rest for minutes after the machine has stood still for a while. */
  private static final long REST_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private final CoordinatorContext context;
  private final RaftReplica replica;
  private final OwnReplica here;
  private final RegisterReader reader;
  private final ShardDescriptor shard;
  private final Clock clock;
  private final int rest;
  private final BooleanSupplier goesOn;

  /** Keys that are deleted here, as far as the walk has come. */
  private long deletions;

  /**
   * @param isUrgent whether it rests only as long as it works
   * @param goesOn asked before each page
   */
  ReplicaComparison(
      CoordinatorContext context,
      RaftReplica replica,
      ShardDescriptor shard,
      boolean isUrgent,
      BooleanSupplier goesOn) {
    this.context = context;
    this.replica = replica;
    this.shard = shard;
    reader = new RegisterReader(replica.machine());
    clock = context.node().clock();
    rest = isUrgent ? URGENT_REST : REST;
    this.goesOn = goesOn;
    here = new OwnReplica(context, replica, shard, goesOn);
  }

  /**
   * Reads all keys here once, and takes over what is newer at the replicas on other nodes.
   *
   * @return the nodes that have answered for all keys; empty if it has not come to the end
   */
  Optional<Set<Long>> with(List<Long> nodes) {
    Set<Long> answering = new LinkedHashSet<>(nodes);
    boolean needsOthers = !shard.votingNodes().equals(List.of(context.node().self()));
    KeyRange left = KeyRange.ALL;
    while (!left.isEmpty()) {
      if (!goesOn.getAsBoolean() || needsOthers && answering.isEmpty()) {
        return Optional.empty();
      }
      long begun = clock.nanos();
      Optional<RegisterPage> done = ownPage(left).map(page -> compareWithAll(answering, page));
      if (done.isEmpty()) {
        return Optional.empty();
      }
      countDeletions(done.get());
      left = LeaderlessScan.after(done.get().covered(), left, Direction.FORWARD);
      restAfter(begun);
    }
    return Optional.of(answering);
  }

  private void restAfter(long begunNanos) {
    clock.parkNanos(this, Math.min(rest * (clock.nanos() - begunNanos), REST_NANOS_MAX));
  }

  /** Returns the part of the page that is done, and removes the nodes that don't answer. */
  private RegisterPage compareWithAll(Set<Long> answering, RegisterPage own) {
    Set<Long> open = new LinkedHashSet<>(answering);
    RegisterPage page = own;
    if (!reader.hasSwept()) { // otherwise every node sends all rows to a new replica
      page = compare(open.stream().limit(1).toList(), page, open);
    }
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      page = compare(List.copyOf(open), page, open);
    }
    answering.removeAll(open);
    return page;
  }

  /**
   * Also moves this node's clock past them. A shard forgets deletions by the slowest clock of its
   * replicas, and would keep those of a node whose date was a year ahead for a year.
   */
  private void countDeletions(RegisterPage page) {
    for (RegisterPage.Row row : page.rows()) {
      if (row.value().value().isEmpty()) {
        context.versions().observe(Version.timeOf(row.value().version()));
        deletions++;
      }
    }
  }

  private Optional<RegisterPage> ownPage(KeyRange range) {
    return here.whileOpen(
            () ->
                reader.page(
                    range, Direction.FORWARD, ROWS_MAX.get(), BYTES_MAX.get(), shard.epoch()))
        .flatMap(page -> page);
  }

  /**
   * Asks some nodes at once.
   *
   * @param open loses each node whose rows this replica now has
   * @return the first part of the page, for which that is true
   */
  private RegisterPage compare(List<Long> nodes, RegisterPage own, Set<Long> open) {
    if (nodes.isEmpty()) {
      return own;
    }
    var round = new Round<ReplicaReply>(nodes, nodes.size());
    var request =
        new ReplicaRequest.Compare(
            shard.id(),
            shard.epoch(),
            false,
            own.covered(),
            Direction.FORWARD,
            ROWS_MAX.get(),
            BYTES_MAX.get(),
            own.digest());
    context.calls().ask(round, _ -> request, here.deadlineNanos());
    RegisterPage page = own;
    for (long node : nodes) {
      Optional<RegisterPage> merged =
          switch (round.answers().get(node)) {
            case ReplicaReply.Same _ -> Optional.of(page);
            case ReplicaReply.Rows(RegisterPage theirs) -> takeOver(page, theirs);
            case null, default -> Optional.empty();
          };
      if (merged.isPresent()) {
        page = merged.get();
        open.remove(node);
      }
    }
    return page;
  }

  private Optional<RegisterPage> takeOver(RegisterPage own, RegisterPage theirs) {
    MergedPage merged = MergedPage.of(own, theirs);
    return here.copy(merged.newer()) ? Optional.of(merged.page()) : Optional.empty();
  }

  /**
   * The replica has been compared with a majority: notes that in its log, unless it is there
   * already. Returns false if it isn't.
   *
   * @param isWhole whether it was compared with all others
   */
  boolean recordEnd(boolean isWhole) {
    RegisterState known = RegisterMachine.of(replica.machine()).registerState();
    boolean isKnown =
        known.comparedEpoch() == shard.epoch()
            && (!isWhole || known.wholeEpoch() == shard.epoch())
            && known.deletions() == deletions;
    return isKnown || here.log(new RegisterCommand.Compared(shard.epoch(), isWhole, deletions));
  }

  /**
   * Removes the deletions that the shard has forgotten, once in an epoch. That comes before the
   * walk, where one page would have to skip all of them. Returns false if that didn't end.
   */
  boolean forgetDeletions() {
    boolean isDone =
        RegisterMachine.of(replica.machine()).registerState().comparedEpoch() == shard.epoch();
    if (isDone || shard.deletions().forgotten() == 0) {
      return true;
    }
    KeyRange left = KeyRange.ALL;
    while (goesOn.getAsBoolean()) {
      long begun = clock.nanos();
      KeyRange range = left;
      Optional<List<byte[]>> keys = here.whileOpen(() -> reader.forgotten(range, ROWS_MAX.get()));
      if (keys.filter(List::isEmpty).isPresent()) {
        return true;
      }
      if (keys.isEmpty() || !here.log(new RegisterCommand.Forget(shard.epoch(), keys.get()))) {
        return false;
      }
      left = new KeyRange(keys.get().getLast(), left.end());
      restAfter(begun);
    }
    return false;
  }
}
