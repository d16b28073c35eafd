package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.fail;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs random operations on a log with crashes at any moment, and compares it with its model.
 * {@code -Dlog.seed=} repeats one run, {@code -Dlog.seeds=} sets their number.
 */
class WalCrashTest {

  private static final int LIVES = 6;

  enum Policy {
    ALWAYS(SyncPolicy.ALWAYS),
    INTERVAL(SyncPolicy.every(Duration.ofNanos(5))),
    NEVER(SyncPolicy.NEVER);

    private final SyncPolicy sync;

    Policy(SyncPolicy sync) {
      this.sync = sync;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCrashLeavesAPrefixThatHoldsEverythingAcknowledged(Policy policy) {
    crash(policy, 60);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void manyCrashesLeaveAPrefixThatHoldsEverythingAcknowledged(Policy policy) {
    crash(policy, 5_000);
  }

  private static void crash(Policy policy, int seeds) {
    long first = Long.getLong("log.seed", 1);
    long count = Long.getLong("log.seed") == null ? Long.getLong("log.seeds", seeds) : 1;
    for (long seed = first; seed < first + count; seed++) {
      try {
        new Life(seed, policy).run();
      } catch (Throwable e) {
        fail("-Dlog.seed=" + seed + " " + policy, e);
      }
    }
  }

  /** All writes to one disk, over several starts. */
  private static final class Life {

    private final SplittableRandom random;
    private final SimDisk disk;
    private final WalOptions options;
    private final Policy policy;

    /**
     * All steps that were appended since the last start, in order. The log contains a prefix of
     * them.
     */
    private final List<WalModel.Step> steps = new ArrayList<>();

    /** The steps that the log contained at the last start. */
    private List<WalModel.Step> before = List.of();

    private WalModel tip = new WalModel();

    /** Number of steps that a crash of the process must not lose. */
    private int acknowledged;

    /** Number of steps that a power failure must not lose. */
    private int promised;

    private long nextReplica = 4;
    private long clock;

    Life(long seed, Policy policy) {
      random = new SplittableRandom(seed);
      disk = new SimDisk(random.nextLong());
      this.policy = policy;
      options =
          new WalOptions(
              1024 << random.nextInt(3),
              random.nextInt(100, 3000),
              random.nextInt(50, 600),
              random.nextInt(3),
              policy.sync);
    }

    void run() throws IOException {
      for (int life = 0; life < LIVES; life++) {
        try {
          Wal wal = Wal.open(disk, options);
          recovered(wal);
          if (random.nextInt(3) > 0) {
            disk.faults().failWriteAfter(random.nextInt(60));
          } else {
            disk.faults().failForceAfter(random.nextInt(40));
          }
          live(wal);
        } catch (IOException | WalFailedException e) {
          // The process dies.
        }
        end();
      }
      healthyDisk();
      recovered(Wal.open(disk, options));
    }

    private void end() {
      if (random.nextInt(4) == 0) {
        disk.kill();
      } else {
        disk.crash();
        acknowledged = promised;
      }
      disk.faults().failWriteAfter(random.nextInt(4) == 0 ? random.nextInt(12) : -1);
      disk.faults().failForceAfter(random.nextInt(4) == 0 ? random.nextInt(6) : -1);
    }

    private void healthyDisk() {
      disk.faults().failWriteAfter(-1);
      disk.faults().failForceAfter(-1);
    }

    /**
     * Checks that the log is the result of a prefix of the steps that includes all acknowledged
     * ones.
     */
    private void recovered(Wal wal) {
      healthyDisk();
      Map<String, String> found = WalModel.view(wal);
      var walModel = new WalModel();
      before.forEach(walModel::apply);
      for (int done = 0; done <= steps.size(); done++) {
        if (done >= acknowledged && walModel.view().equals(found)) {
          var kept = new ArrayList<>(before);
          kept.addAll(steps.subList(0, done));
          before = kept;
          steps.clear();
          acknowledged = 0;
          promised = 0;
          tip = walModel;
          return;
        }
        if (done < steps.size()) {
          walModel.apply(steps.get(done));
        }
      }
      fail(
          "no prefix of %d..%d steps results in this log:\n%s\nall steps result in\n%s"
              .formatted(acknowledged, steps.size(), found, walModel.view()));
    }

    private void live(Wal wal) {
      for (int i = random.nextInt(5, 60); i > 0; i--) {
        if (random.nextInt(4) > 0) {
          act(wal);
        } else {
          wal.doWork(clock++);
        }
      }
    }

    private void act(Wal wal) {
      long replica = random.nextInt(40) == 0 ? nextReplica++ : random.nextLong(1, nextReplica);
      if (tip.isBuried(replica)) {
        return;
      }
      if (tip.replicas().contains(replica) && random.nextInt(60) == 0) {
        hand(List.of(new WalModel.Step.Bury(replica)));
        int at = steps.size();
        wal.tombstone(replica, () -> done(at, Force.ASKED));
        return;
      }
      if (random.nextInt(100) == 0) {
        var range = new RangeTombstone(nextReplica - 1, tip.replicas());
        hand(List.of(new WalModel.Step.BuryRange(range)));
        int at = steps.size();
        wal.mergeTombstones(range, () -> done(at, Force.ASKED));
        return;
      }
      WalAppend draft = append(replica);
      hand(WalModel.steps(draft));
      int at = steps.size();
      Force force = draft.mustBeForced() || policy == Policy.ALWAYS ? Force.ASKED : Force.RELAXED;
      wal.append(
          new WalAppend(
              replica, draft.base(), draft.hardState(), draft.entries(), () -> done(at, force)));
    }

    private enum Force {
      ASKED,
      RELAXED
    }

    private void hand(List<WalModel.Step> more) {
      steps.addAll(more);
      more.forEach(tip::apply);
    }

    private void done(int at, Force force) {
      acknowledged = at;
      if (force == Force.ASKED) {
        promised = at;
      }
    }

    private WalAppend append(long replica) {
      boolean known = tip.replicas().contains(replica);
      LogPosition start = known ? tip.base(replica) : LogPosition.ZERO;
      HardState vote = known ? tip.hardState(replica) : HardState.INITIAL;
      Optional<LogBase> base = Optional.empty();
      long last = known ? tip.lastIndex(replica) : 0;
      if (!known) {
        base = Optional.of(Appends.base(0, 0));
      } else if (random.nextInt(8) == 0) {
        LogPosition logPosition = newBase(replica, start, last);
        base = Optional.of(Appends.base(logPosition.index(), logPosition.term()));
        return new WalAppend(replica, base, maybeVote(vote), List.of(), () -> {});
      }
      Optional<HardState> state = maybeVote(vote);
      List<Entry> entries =
          known && random.nextInt(6) > 0 ? entries(replica, start, last) : List.of();
      return new WalAppend(replica, base, state, entries, () -> {});
    }

    private LogPosition newBase(long replica, LogPosition start, long last) {
      long index = random.nextLong(start.index(), last + 1);
      long term = tip.termAt(replica, index);
      return switch (random.nextInt(6)) {
        case 0 -> new LogPosition(last + 1 + random.nextInt(5), tip.termAt(replica, last) + 1);
        case 1 -> new LogPosition(index, index == start.index() ? term : term + 1);
        default -> new LogPosition(index, term);
      };
    }

    private Optional<HardState> maybeVote(HardState now) {
      return random.nextInt(4) == 0
          ? Optional.of(new HardState(now.term() + 1, random.nextInt(4)))
          : Optional.empty();
    }

    private List<Entry> entries(long replica, LogPosition start, long last) {
      long first = random.nextInt(4) == 0 ? random.nextLong(start.index(), last + 1) + 1 : last + 1;
      long term = tip.termAt(replica, first - 1) + (first <= last ? 1 : random.nextInt(2));
      var entries = new ArrayList<Entry>();
      for (int i = random.nextInt(1, 5); i > 0; i--) {
        byte[] data = new byte[random.nextInt(random.nextInt(20) == 0 ? 2000 : 40)];
        random.nextBytes(data);
        EntryKind kind = random.nextInt(10) == 0 ? EntryKind.MEMBERSHIP : EntryKind.COMMAND;
        entries.add(new Entry(first++, term, kind, data));
        term += random.nextInt(8) / 7;
      }
      return entries;
    }
  }
}
