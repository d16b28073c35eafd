package dev.kvorum.kvnode.cli.lock;

import dev.kvorum.kvnode.cli.local.ProcessInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A command's process and its descendants. It remembers those that it has seen, since they may
 * outlive their parents. Only {@link #adoptOrphans} finds those that are orphaned between two
 * scans.
 */
final class ProcessTree {

  /** What the caller of {@link #end} does between two scans. */
  interface Pause {
    void take() throws InterruptedException;
  }

  private static final int KILLS_MAX = 100;
  private static final int SHOWN_IDS_MAX = 10;

  /** Each follows its parent: a shell whose program is killed first starts the next one. */
  private final Set<ProcessHandle> members = new LinkedHashSet<>();

  /** Descendants that this process had before the command, such as the tee of {@code >(tee)}. */
  private final Set<ProcessHandle> unrelated = new LinkedHashSet<>();

  private Predicate<ProcessHandle> isAdopted = _ -> false;
  private Predicate<ProcessHandle> isIncluded = _ -> false;

  /**
   * The process table of the last scan. The JDK reads all of it for each question about children:
   * with hundreds of orphans that takes longer than a lock lasts.
   */
  private final Map<ProcessHandle, List<ProcessHandle>> childrenByParent = new HashMap<>();

  /**
   * Counts each new child of this process as a member, where the system hands orphans over.
   *
   * @param isOwn selects the children that this process starts for other purposes
   */
  void adoptOrphans(Predicate<ProcessHandle> isOwn) {
    if (Libc.becomeSubreaper()) {
      ProcessHandle.current().descendants().filter(isOwn.negate()).forEach(unrelated::add);
      isAdopted = isOwn.or(unrelated::contains).negate();
    }
  }

  /** Counts each process that passes a test as a member, whichever parent it has. */
  void include(Predicate<ProcessHandle> test) {
    isIncluded = test;
  }

  void add(Process command) {
    members.add(command.toHandle());
    // The JDK must reap this one, or its exit code is lost.
    isAdopted = isAdopted.and(child -> !child.equals(command.toHandle()));
  }

  /**
   * Reads the system's process table, and returns the members. One that ends during the scan stays
   * until the next, because this scan may have missed its last child.
   */
  List<ProcessHandle> scan() {
    for (ProcessHandle ended : members.stream().filter(ProcessTree::hasEnded).toList()) {
      members.remove(ended);
      if (ended.isAlive() && isAdopted.test(ended)) {
        Libc.reap(ended);
      }
    }
    unrelated.removeIf(process -> !process.isAlive());
    readProcessTable();
    unrelated.addAll(withDescendants(unrelated));
    childrenOf(ProcessHandle.current()).stream().filter(isAdopted).forEach(members::add);
    addIncluded();
    members.addAll(withDescendants(members));
    return List.copyOf(members);
  }

  /** Adds only the topmost, so that each member still follows its parent. */
  private void addIncluded() {
    Set<ProcessHandle> found = new HashSet<>();
    childrenByParent.values().stream().flatMap(List::stream).filter(isIncluded).forEach(found::add);
    found.stream()
        .filter(process -> process.parent().filter(found::contains).isEmpty())
        .forEach(members::add);
  }

  /**
   * Sends SIGTERM to all members, and SIGKILL once they are overdue.
   *
   * @return those that even SIGKILL has not ended
   */
  List<ProcessHandle> end(BooleanSupplier isOverdue, Pause pause) throws InterruptedException {
    List<ProcessHandle> left = scan();
    left.forEach(ProcessHandle::destroy);
    for (int kills = 0; !left.isEmpty() && kills < KILLS_MAX; left = scan()) {
      if (isOverdue.getAsBoolean()) {
        left.forEach(ProcessHandle::destroyForcibly);
        kills++;
      }
      pause.take();
    }
    return left;
  }

  static String ids(List<ProcessHandle> processes) {
    int more = processes.size() - SHOWN_IDS_MAX;
    return processes.stream()
        .limit(SHOWN_IDS_MAX)
        .map(process -> Long.toString(process.pid()))
        .collect(Collectors.joining(" ", "", more > 0 ? " and " + more + " more" : ""));
  }

  /** The members whose parent is none. */
  List<ProcessHandle> roots() {
    return members.stream()
        .filter(process -> process.parent().filter(members::contains).isEmpty())
        .toList();
  }

  /** A zombie has: in a container there may be nobody to reap it. */
  static boolean hasEnded(ProcessHandle process) {
    return !process.isAlive() || (Libc.IS_LINUX && ProcessInfo.of(process.pid()).isEmpty());
  }

  /** The processes, and then their descendants as of the last scan. */
  List<ProcessHandle> withDescendants(Collection<ProcessHandle> processes) {
    Set<ProcessHandle> seen = new HashSet<>(processes);
    List<ProcessHandle> all = new ArrayList<>(processes);
    for (int i = 0; i < all.size(); i++) {
      childrenOf(all.get(i)).stream().filter(seen::add).forEach(all::add);
    }
    return all;
  }

  private List<ProcessHandle> childrenOf(ProcessHandle parent) {
    return childrenByParent.getOrDefault(parent, List.of());
  }

  private void readProcessTable() {
    childrenByParent.clear();
    for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
      process
          .parent()
          .ifPresent(
              parent ->
                  childrenByParent.computeIfAbsent(parent, _ -> new ArrayList<>()).add(process));
    }
  }
}
