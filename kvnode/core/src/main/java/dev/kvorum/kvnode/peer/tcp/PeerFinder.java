package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerProbe;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Probes candidate addresses while a known node can't be reached, so that nodes find each other
 * again even if all their addresses have changed at once. A result is only a hint, which a lane's
 * handshake verifies.
 */
final class PeerFinder implements Runnable {

  private static final System.Logger LOG = System.getLogger(PeerFinder.class.getName());
  private static final long EVERY_MILLIS = 1000;

  private final LocalNode local;
  private final PeerProbe probe;
  private final Supplier<List<PeerAddress>> places;
  private final Predicate<PeerAddress> wanted;
  private final BiConsumer<Long, PeerAddress> found;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** Addresses at which nodes of another cluster answered, each with a message that says so. */
  private final Map<PeerAddress, String> foreign = new HashMap<>();

  private volatile Optional<String> otherClusterFound = Optional.empty();

  /**
   * @param places the candidate addresses, which may change
   * @param wanted whether a missing node may be at this address
   */
  PeerFinder(
      LocalNode local,
      PeerProbe probe,
      Supplier<List<PeerAddress>> places,
      Predicate<PeerAddress> wanted,
      BiConsumer<Long, PeerAddress> found) {
    this.local = local;
    this.probe = probe;
    this.places = places;
    this.wanted = wanted;
    this.found = found;
  }

  /** A message that names the address where another cluster was found, if one was. */
  Optional<String> otherClusterFound() {
    return otherClusterFound;
  }

  /** The current candidate addresses. */
  List<PeerAddress> places() {
    return places.get();
  }

  void stop() {
    stopped.countDown();
  }

  @Override
  public void run() {
    try {
      do {
        if (local.identity().cluster().isPresent()) {
          List<PeerAddress> now = places.get();
          foreign.keySet().retainAll(now); // forgets addresses that are no longer candidates
          now.stream().filter(wanted).forEach(this::probeAddress);
        }
      } while (!stopped.await(EVERY_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void probeAddress(PeerAddress place) {
    try {
      PeerIdentity there = probe.identify(place);
      UUID own = local.identity().cluster().orElseThrow();
      UUID theirs = there.cluster().orElse(own);
      if (!theirs.equals(own)) {
        complain(place, theirs, own);
      } else {
        foreign.remove(place);
        if (there.cluster().isPresent()) {
          found.accept(there.node(), place);
        }
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, () -> "no node found address=%s because=\"%s\"".formatted(place, e));
    }
    otherClusterFound = foreign.values().stream().findFirst();
  }

  /** Logs once per address, and again only if the result there has changed. */
  private void complain(PeerAddress place, UUID theirs, UUID own) {
    String words =
        "at %s there is a node of cluster %s, and this node's disk is of cluster %s"
            .formatted(place, theirs, own);
    if (!words.equals(foreign.put(place, words))) {
      LOG.log(Level.WARNING, words);
    }
  }
}
