package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerProbe;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.SuspensionStore;
import dev.kvorum.kvnode.system.OptionalThreads;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Polls other nodes whether they would admit this one, until {@link ClusterMembership} can decide.
 * The question is the handshake of a one-shot request without the request, which every version
 * answers.
 */
final class PeerAdmissionPoller implements Runnable {

  private static final System.Logger LOG = System.getLogger(PeerAdmissionPoller.class.getName());
  private static final long EVERY_MILLIS = 250;
  private static final Executor THREADS = OptionalThreads.orCaller("peer-admission-question");

  private final LocalNode local;
  private final PeerProbe probe;
  private final Supplier<Map<PeerAddress, Long>> places;
  private final SuspensionStore mark;
  private final Runnable resumed;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /**
   * @param places known addresses of the cluster's nodes, each with the node that it belongs to, or
   *     {@link AdmissionAnswer#UNKNOWN_PLACE}
   * @param resumed runs when this node is no longer suspended
   */
  PeerAdmissionPoller(
      LocalNode local,
      PeerProbe probe,
      Supplier<Map<PeerAddress, Long>> places,
      SuspensionStore mark,
      Runnable resumed) {
    this.local = local;
    this.probe = probe;
    this.places = places;
    this.mark = mark;
    this.resumed = resumed;
  }

  void stop() {
    stopped.countDown();
  }

  @Override
  public void run() {
    try {
      if (mark.boot().isEmpty()) {
        mark.set(local.identity().boot());
      }
      while (!isDecided() && !stopped.await(EVERY_MILLIS, TimeUnit.MILLISECONDS)) {}
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Asks all addresses at once, so that nodes that are down don't delay the others' answers. */
  private boolean isDecided() {
    Map<InetSocketAddress, AdmissionAnswer> answers = new ConcurrentHashMap<>();
    List<CompletableFuture<Void>> questions = new ArrayList<>();
    places
        .get()
        .forEach(
            (place, whose) ->
                questions.add(
                    CompletableFuture.runAsync(() -> ask(place, whose, answers), THREADS)));
    questions.forEach(CompletableFuture::join);
    if (stopped.getCount() == 0) {
      return true; // another process may use the disk by now
    }
    boolean decided = local.applyDecision(answers.values(), mark);
    if (!local.membership().isSuspended()) {
      resumed.run();
    }
    return decided;
  }

  /** Answers are kept by resolved address, so that two names of one address count once. */
  private void ask(PeerAddress place, long whose, Map<InetSocketAddress, AdmissionAnswer> answers) {
    try {
      PeerIdentity there = probe.identify(place);
      PeerIdentity self = local.identity();
      if (there.node() != self.node() && there.cluster().equals(self.cluster())) {
        answers.merge(
            new InetSocketAddress(place.host(), place.port()),
            new AdmissionAnswer(whose, there.node(), refusalAt(place, there.node())),
            (one, other) -> one.place() == AdmissionAnswer.UNKNOWN_PLACE ? other : one);
      }
    } catch (IOException e) {
      LOG.log(
          Level.DEBUG,
          () ->
              "no answer on whether this node may take part address=%s because=\"%s\""
                  .formatted(place, e));
    }
  }

  private Optional<PeerRefusal> refusalAt(PeerAddress place, long node) throws IOException {
    try (PeerChannel channel = local.dialer().dial(place)) {
      Handshake.ask(channel, local.hello(Hello.Purpose.ONE_SHOT, node), local.limits());
      return Optional.empty();
    } catch (RefusedException e) {
      if (e.refusal().isForGood()) {
        return Optional.of(e.refusal());
      }
      throw e;
    }
  }
}
