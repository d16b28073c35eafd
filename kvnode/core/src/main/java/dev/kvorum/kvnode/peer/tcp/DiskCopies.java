package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.text.PrintableText;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps a second process out while the first one with the same node id answers (safety rule 3a),
 * and remembers the refused copies of disks for the status. Thread-safe.
 *
 * <p>A node that has restarted also looks like a second process, as long as its connections are not
 * seen to be closed. So a second process only has to wait at first. It is refused for good once the
 * first process has answered a ping that was sent after the second one had appeared.
 */
final class DiskCopies {

  /** A node that answers does so twice a second. */
  private static final long ANSWER_NANOS = Duration.ofSeconds(3).toNanos();

  /** A node has one ping under way to each other node, so the second answer is to a later ping. */
  private static final int ANSWERS_AS_PROOF = 2;

  /** A refused clone soon stops trying. The status names it for this long after its last try. */
  private static final long CLONE_SHOWN_NANOS = Duration.ofMinutes(15).toNanos();

  /** The late hellos of a process that has ended are all read within this time. */
  private static final long LATE_HELLOS_NANOS = Duration.ofSeconds(3).toNanos();

  /**
   * The process that answers for a node, with the number of its answers and the time of the last.
   */
  private record Original(Hello hello, PeerAddress address, long answers, long atNanos) {}

  /** A second process, and how often the original had answered when it appeared. */
  private record Rival(Hello hello, long answersBefore) {}

  /** A process that stays refused, also when its original answers no more. */
  private record Clone(Hello hello, PeerAddress original) {}

  /** A refused process that may have ended long ago, and the time of its first refusal. */
  private record Suspect(Hello hello, long sinceNanos) {}

  private record Refusal(RefusedCopy copy, long atNanos) {}

  private final LongSupplier nanos;
  private final Map<Long, Original> originals = new HashMap<>();
  private final Map<Long, Rival> rivals = new HashMap<>();
  private final Map<Long, Clone> clones = new HashMap<>();
  private final Map<Long, Suspect> suspects = new HashMap<>();
  private final Map<Long, Refusal> refusals = new HashMap<>();

  DiskCopies(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** The process that sent this hello has answered a ping, at an address that this node trusts. */
  synchronized void answered(Hello hello, PeerAddress address) {
    long node = hello.self().node();
    long answers = Optional.ofNullable(originals.get(node)).map(Original::answers).orElse(0L);
    originals.put(node, new Original(hello, address, answers + 1, nanos.getAsLong()));
    if (suspects.containsKey(node) && suspects.get(node).hello().isOfSameProcess(hello)) {
      suspects.remove(node);
    }
    if (refusals.containsKey(node) && !refusals.get(node).copy().isClone()) {
      refusals.remove(node); // the node has its own disk again
    }
  }

  /** The connection on which a node has answered is closed. */
  synchronized void disconnected(long node) {
    originals.remove(node);
    rivals.remove(node);
  }

  /**
   * The reason to refuse a process while another one answers for its node.
   *
   * @param host from which the hello has come
   */
  synchronized Optional<PeerRefusal> refusalOfSecond(Hello hello, String host) {
    long node = hello.self().node();
    Optional<PeerAddress> ofOriginal = originalOfClone(hello);
    Optional<Original> original = originalBeside(hello);
    if (ofOriginal.isEmpty() && original.isPresent()) {
      if (answersSinceArrival(hello, original.get()) < ANSWERS_AS_PROOF) {
        return Optional.of(PeerAdmission.stillAnswers(node, original.get().address()));
      }
      ofOriginal = original.map(Original::address);
      // Without the id of its run, a clone looks like the next start of its original.
      if (!hello.run().equals(Hello.Run.UNTOLD)) {
        clones.put(node, new Clone(hello, ofOriginal.orElseThrow()));
      }
    }
    return ofOriginal.map(address -> PeerAdmission.clone(node, address, addressOf(hello, host)));
  }

  private long answersSinceArrival(Hello second, Original original) {
    Rival rival = rivals.get(second.self().node());
    if (rival == null || !rival.hello().isOfSameProcess(second)) {
      rival = new Rival(second, original.answers());
      rivals.put(second.self().node(), rival);
    }
    return original.answers() - rival.answersBefore();
  }

  /** Empty unless this hello is of a proven clone. */
  private Optional<PeerAddress> originalOfClone(Hello hello) {
    return Optional.ofNullable(clones.get(hello.self().node()))
        .filter(clone -> clone.hello().run().id() == hello.run().id())
        .map(Clone::original);
  }

  /** Whether a start that meta has registered may be that of a clone, which one node has let in. */
  synchronized boolean mayBeOfClone(long node, long boot) {
    Clone clone = clones.get(node);
    return clone != null && clone.hello().self().boot() == boot
        || answering(node).filter(original -> original.hello().self().boot() < boot).isPresent();
  }

  /**
   * This node has refused a process for good, as a copy of a disk. One hello doesn't prove a copy:
   * it may have waited in a socket while its sound node restarted. So the status names only a
   * process that is suspended, or that keeps coming back.
   */
  synchronized void refused(Hello hello, String host) {
    if (!hello.isAdmissionPoll() && nanosSinceFirstRefusal(hello) < LATE_HELLOS_NANOS) {
      return;
    }
    long node = hello.self().node();
    String original =
        originalOfClone(hello)
            .or(() -> originalBeside(hello).map(Original::address))
            .map(PeerAddress::toString)
            .orElse("");
    var copy = new RefusedCopy(node, addressOf(hello, host), original);
    refusals.put(node, new Refusal(copy, nanos.getAsLong()));
  }

  private long nanosSinceFirstRefusal(Hello hello) {
    long now = nanos.getAsLong();
    Suspect suspect =
        suspects.merge(
            hello.self().node(),
            new Suspect(hello, now),
            (known, next) -> known.hello().isOfSameProcess(hello) ? known : next);
    return now - suspect.sinceNanos();
  }

  synchronized List<RefusedCopy> refused() {
    long now = nanos.getAsLong();
    refusals
        .values()
        .removeIf(each -> each.copy().isClone() && now - each.atNanos() > CLONE_SHOWN_NANOS);
    return refusals.values().stream().map(Refusal::copy).toList();
  }

  synchronized void forget(Collection<Long> removedNodes) {
    refusals.keySet().removeIf(removedNodes::contains);
    clones.keySet().removeIf(removedNodes::contains);
    suspects.keySet().removeIf(removedNodes::contains);
  }

  private Optional<Original> originalBeside(Hello hello) {
    return answering(hello.self().node())
        .filter(original -> !original.hello().isOfSameProcess(hello));
  }

  private Optional<Original> answering(long node) {
    return Optional.ofNullable(originals.get(node))
        .filter(original -> nanos.getAsLong() - original.atNanos() < ANSWER_NANOS);
  }

  /** A cloned machine may announce the address of its original, which doesn't help to find it. */
  private String addressOf(Hello hello, String host) {
    Optional<PeerAddress> ofOriginal = originalBeside(hello).map(Original::address);
    return hello
        .listeningFrom(host)
        .map(
            said ->
                ofOriginal.equals(Optional.of(said)) ? new PeerAddress(host, said.port()) : said)
        .map(address -> PrintableText.escaped(address.toString()))
        .orElse(host);
  }
}
