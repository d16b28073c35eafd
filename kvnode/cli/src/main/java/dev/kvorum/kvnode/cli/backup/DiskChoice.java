package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CopyChoice;
import dev.kvorum.kvnode.cli.backup.CopyDoubts.Doubt;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies {@link CopyChoice} to the salvaged disks of a restore. Where the disks don't prove the
 * order of two copies, it names both. Where a wrong choice may lose a committed write, the user
 * chooses.
 */
final class DiskChoice {

  private static final CopyChoice<DiskCopy> RULE = new CopyChoice<>(DiskCopy::facts);

  /**
   * @param awaitsChoice whether the user has yet to choose
   */
  private record Conflict(
      String keyspace, DiskCopy taken, DiskCopy other, Doubt doubt, boolean awaitsChoice) {

    String describe() {
      return "keyspace %s has two copies of some keys; %s:%n  %s%s%n  %s%s"
          .formatted(
              keyspace,
              doubt.why,
              awaitsChoice ? "" : "taken:    ",
              taken.part().describe(),
              awaitsChoice ? "" : "left out: ",
              other.part().describe());
    }
  }

  private final List<String> preferred;
  private final Set<Conflict> conflicts = new LinkedHashSet<>();

  /**
   * @param preferred the ids of backups; an earlier one counts first
   */
  DiskChoice(List<String> preferred) {
    this.preferred = preferred;
  }

  /** The parts to restore, in the order of their hashes. Call {@link #report} before using them. */
  List<RestorePlan.Part> partsOf(String keyspace, List<KeyspaceChain> disks) {
    List<DiskCopy> all = disks.stream().flatMap(disk -> DiskCopy.allOf(disk).stream()).toList();
    var doubts = new CopyDoubts(all);
    return RULE.pieces(all, rivals -> choose(keyspace, rivals, doubts)).stream()
        .map(
            piece ->
                new RestorePlan.Part(
                    piece.copy().part().source(),
                    piece.copy().part().shard().within(piece.range())))
        .toList();
  }

  private DiskCopy choose(String keyspace, List<DiskCopy> rivals, CopyDoubts doubts) {
    List<DiskCopy> accepted = new ArrayList<>(rivals);
    for (String backup : preferred) {
      accepted.stream()
          .filter(each -> each.backup().equals(backup))
          .findFirst()
          .ifPresent(own -> accepted.removeIf(each -> doubts.needChoice(own, each)));
    }
    List<DiskCopy> newest = RULE.newestOfEachShard(accepted);
    DiskCopy taken =
        RULE.newest(
            newest.stream().filter(each -> !doubts.isLikelyAbsorbed(each, newest)).toList());
    for (DiskCopy other : rivals) {
      // An older log of another shard is represented by that shard's newest one.
      if (other.shard() == taken.shard() || newest.contains(other) || !accepted.contains(other)) {
        doubts
            .between(other, taken)
            .map(
                doubt ->
                    new Conflict(
                        keyspace,
                        taken,
                        other,
                        doubt,
                        doubt.needsChoice && accepted.contains(other)))
            .ifPresent(conflicts::add);
      }
    }
    return taken;
  }

  /** Names the copies of each conflict, and fails if the user has yet to choose between some. */
  void report(Consumer<String> warn, PrintStream err) {
    conflicts.forEach(conflict -> err.println(conflict.describe()));
    List<Conflict> open = conflicts.stream().filter(Conflict::awaitsChoice).toList();
    if (!open.isEmpty()) {
      throw refusal(open);
    }
    for (Conflict conflict : conflicts) {
      warn.accept(
          "keyspace %s takes keys from backup %s, and may lack writes that backup %s has"
              .formatted(
                  conflict.keyspace(), conflict.taken().backup(), conflict.other().backup()));
    }
  }

  private static CommandFailedException refusal(List<Conflict> open) {
    String keyspaces =
        open.stream().map(Conflict::keyspace).distinct().collect(Collectors.joining(", "));
    String options =
        open.stream()
            .flatMap(conflict -> Stream.of(conflict.taken().backup(), conflict.other().backup()))
            .distinct()
            .sorted()
            .map(id -> "--prefer=" + id)
            .collect(Collectors.joining(" or "));
    boolean lacksEvidence =
        open.stream()
            .flatMap(conflict -> Stream.of(conflict.taken(), conflict.other()))
            .anyMatch(copy -> copy.part().source().contents().evidence().copies().isEmpty());
    return new CommandFailedException(
        ExitCode.REFUSED,
        "the disks don't prove which has the newest keys of " + keyspaces,
        (lacksEvidence
                ? "Salvage the disks again that an earlier kv has salvaged: this one records more. Or choose"
                : "Choose")
            + " the disk that wins: add %s\nThe conflicting writes of the other one are then missing. To compare them, restore its backup alone, with --as."
                .formatted(options));
  }
}
