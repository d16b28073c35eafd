package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerAdmissionVoters;
import dev.kvorum.kvnode.peer.PeerCounters;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.PeerProbe;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.PeerSettings;
import dev.kvorum.kvnode.peer.PeerStatus;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.peer.RunningTimes;
import dev.kvorum.kvnode.peer.SuspensionStore;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.system.EssentialTask;
import dev.kvorum.kvnode.system.OptionalThreads;
import dev.kvorum.kvnode.system.RepeatedTask;
import dev.kvorum.kvnode.system.RestartingTask;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The peers over TCP: this node's port and its lanes to the others. */
public final class PeerLanes implements PeerNetwork, PeerProbe, AutoCloseable {

  private static final System.Logger LOG = System.getLogger(PeerLanes.class.getName());

  private final LocalNode local;
  private final PeerAcceptor acceptor;
  private final Thread accepting;
  private final Map<Long, PeerLink> links = new ConcurrentHashMap<>();
  private final RepeatedTask watch;

  private volatile Optional<PeerFinder> peerFinder = Optional.empty();
  private volatile SuspensionStore suspensionStore = SuspensionStore.NONE;
  private volatile Optional<PeerAdmissionPoller> admissionPoller = Optional.empty();
  private volatile boolean isAccepting;

  private PeerLanes(
      PeerSettings settings,
      PeerEvents events,
      RequestHandler handler,
      RequestHandler oneShotHandler) {
    this.local = new LocalNode(settings, events, this::suspend, System::nanoTime);
    this.acceptor =
        new PeerAcceptor(
            settings.bind(),
            local,
            handler,
            oneShotHandler,
            new LearnedAddresses(local, this, links));
    this.accepting =
        Thread.ofPlatform()
            .daemon()
            .name("peer-accept")
            .unstarted(new EssentialTask(acceptor::acceptAll));
    this.watch =
        new RepeatedTask(
            Thread.ofPlatform().daemon().name("peer-watch").factory(),
            settings.limits().silence().dividedBy(4),
            this::watch);
    local.listensOn(acceptor.port());
  }

  /**
   * Binds the port. Connections wait until {@link #accept}.
   *
   * @param oneShotHandler serves nodes that may not be members: one small request per connection
   */
  public static PeerLanes open(
      PeerSettings settings,
      PeerEvents events,
      RequestHandler handler,
      RequestHandler oneShotHandler)
      throws IOException {
    var lanes = new PeerLanes(settings, events, handler, oneShotHandler);
    lanes.watch.start();
    return lanes;
  }

  @Override
  public void accept() {
    isAccepting = true;
    accepting.start();
  }

  @Override
  public void send(long node, Message message) {
    PeerLink link = links.get(node);
    if (link == null) {
      local.counters().messagesDropped.increment();
    } else {
      link.send(message);
    }
  }

  @Override
  public void pulse(long node) {
    Optional.ofNullable(links.get(node)).ifPresent(PeerLink::pulse);
  }

  @Override
  public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
    if (payload.length > PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException("a request of " + payload.length + " bytes");
    }
    PeerLink link = links.get(node);
    if (link == null) {
      handler.answered(
          new PeerResponse.NotTaken("no address of node " + PeerIdentity.name(node) + " is known"));
      return () -> {};
    }
    return link.request(payload, handler);
  }

  @Override
  public void setAddress(long node, PeerAddress address) {
    if (node != local.identity().node()) {
      links.computeIfAbsent(node, this::link).hint(hints -> hints.told(address));
    }
  }

  @Override
  public void forget(long node) {
    Optional.ofNullable(links.remove(node))
        .ifPresent(
            link -> {
              link.lanes().forEach(PeerLane::close);
              acceptor.forget(node);
            });
  }

  @Override
  public void keepOnly(Collection<Long> nodes) {
    links.keySet().stream().filter(node -> !nodes.contains(node)).forEach(this::forget);
  }

  @Override
  public PeerIdentity identify(PeerAddress address) throws IOException {
    try (PeerChannel channel = local.dialer().dial(address)) {
      return Handshake.ask(channel, local.hello(Hello.Purpose.PROBE, 0), local.limits()).self();
    }
  }

  @Override
  public void requestOnce(PeerAddress address, byte[] question, PeerResponseHandler handler) {
    var request = new OneShotRequest(local, address, question, handler);
    try {
      OptionalThreads.start("peer-one-shot-" + address, request);
    } catch (IOException e) {
      handler.answered(new PeerResponse.NotTaken(String.valueOf(e.getMessage())));
    }
  }

  /**
   * Also looks for missing nodes at these addresses, while a known node is not connected. To be
   * called at most once.
   *
   * @param places read anew for each round
   */
  public void startPeerFinder(Supplier<List<PeerAddress>> places) {
    var finder = new PeerFinder(local, this, places, this::mayHelp, this::found);
    peerFinder = Optional.of(finder);
    Thread.ofPlatform().daemon().name("peer-finder").start(new RestartingTask(finder));
  }

  /** A message that names the address where a node of another cluster was found, if one was. */
  public Optional<String> otherClusterFound() {
    return peerFinder.flatMap(PeerFinder::otherClusterFound);
  }

  @Override
  public void setRemovedNodes(Collection<Long> removed) {
    local.setRemovedNodes(removed);
  }

  @Override
  public void requireLevel(int level) {
    local.requireLevel(level);
    links.values().stream()
        .flatMap(link -> link.lanes().stream())
        .forEach(PeerLane::closeIfOldLevel);
    acceptor.closeOldLevels();
  }

  @Override
  public OptionalInt level(long node) {
    return node == local.identity().node()
        ? OptionalInt.of(local.level())
        : Optional.ofNullable(links.get(node)).map(PeerLink::level).orElse(OptionalInt.empty());
  }

  @Override
  public Map<Long, Integer> refusedLevels() {
    return local.refusedLevels();
  }

  @Override
  public void join(UUID cluster) {
    local.join(cluster);
    links.values().stream().flatMap(link -> link.lanes().stream()).forEach(PeerLane::retry);
  }

  @Override
  public void expectBoot(long node, long boot) {
    local.expectBoot(node, boot);
  }

  @Override
  public RunningTimes runningTimes() {
    return local.runningTimes();
  }

  @Override
  public void answered(long node, long runningSeconds) {
    Optional.ofNullable(links.get(node)).ifPresent(link -> link.answered(runningSeconds));
  }

  @Override
  public List<RefusedCopy> refusedCopies() {
    return local.copies().refused();
  }

  @Override
  public void withdraw() {
    local.membership().withdraw();
    admissionPoller.ifPresent(PeerAdmissionPoller::stop);
    closeLanes();
  }

  @Override
  public void setAdmissionVoters(PeerAdmissionVoters now) {
    local.membership().setAdmissionVoters(now);
  }

  @Override
  public void useSuspensionStore(SuspensionStore where) {
    suspensionStore = where;
    where.boot().ifPresent(local::suspendedSince);
  }

  @Override
  public void suspendAsRemoved(String because) {
    local.refusedBy(local.identity().node(), new PeerRefusal(PeerRefusal.Reason.REMOVED, because));
  }

  @Override
  public boolean isSuspended() {
    return local.membership().isSuspended();
  }

  /** Which node has refused this one, and why; empty while it isn't suspended. */
  public Optional<String> suspension() {
    return local.membership().reason();
  }

  /** The bound port. */
  public int port() {
    return acceptor.port();
  }

  public PeerCounters counters() {
    return local.counters();
  }

  /** The status of every node that this one connects to. */
  public List<PeerStatus> status() {
    return links.entrySet().stream()
        .map(link -> link.getValue().status(acceptor.handshakes().refused(link.getKey())))
        .toList();
  }

  /**
   * Waits for open replies to other nodes and writes queued messages, for {@link
   * dev.kvorum.kvnode.peer.PeerLimits#flush} at most, then closes every connection and fails every
   * open request.
   */
  @Override
  public void close() {
    watch.stop();
    peerFinder.ifPresent(PeerFinder::stop);
    admissionPoller.ifPresent(PeerAdmissionPoller::stop);
    acceptor.finish();
    links.values().stream().flatMap(link -> link.lanes().stream()).forEach(PeerLane::finish);
    awaitFlush();
    acceptor.close();
    links.values().stream().flatMap(link -> link.lanes().stream()).forEach(PeerLane::close);
    awaitPort();
  }

  /** The port is free once the accepting thread has ended. */
  private void awaitPort() {
    try {
      accepting.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitFlush() {
    long deadline = System.nanoTime() + local.limits().flush().toNanos();
    try {
      while (!isFlushed() && System.nanoTime() < deadline) {
        TimeUnit.MILLISECONDS.sleep(1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isFlushed() {
    return acceptor.isIdle()
        && links.values().stream()
            .flatMap(link -> link.lanes().stream())
            .allMatch(lane -> lane.session().isEmpty());
  }

  /** Ignores nodes that this one doesn't know: a removed node must not come back this way. */
  private void found(long node, PeerAddress address) {
    Optional.ofNullable(links.get(node))
        .ifPresent(link -> link.hint(hints -> hints.found(address)));
  }

  /** Another node has refused this one for good; runs on the thread that received the refusal. */
  private void suspend() {
    LOG.log(
        System.Logger.Level.WARNING,
        () ->
            "this node is suspended until a majority of meta's voters lets it in because=\"%s\""
                .formatted(suspension().orElse("")));
    closeLanes();
    var poller =
        new PeerAdmissionPoller(local, this, this::addressesToPoll, suspensionStore, this::resume);
    admissionPoller = Optional.of(poller);
    Thread.ofPlatform().daemon().name("peer-admission").start(new EssentialTask(poller));
  }

  private void closeLanes() {
    links.values().stream().flatMap(link -> link.lanes().stream()).forEach(PeerLane::suspend);
    acceptor.suspend();
  }

  /**
   * The addresses to ask whether this node may take part, each with its node. There are none until
   * {@link #accept}. Otherwise:
   *
   * <ol>
   *   <li>A node starts suspended, and asks before it has read its running times from its disk.
   *   <li>Its hellos lack its running time, so the others refuse it as an old copy.
   *   <li>The node gives its sound disk up.
   * </ol>
   */
  private Map<PeerAddress, Long> addressesToPoll() {
    if (!isAccepting) {
      return Map.of();
    }
    Map<PeerAddress, Long> places = new HashMap<>();
    for (long node : local.membership().nodesToPoll()) {
      Optional.ofNullable(links.get(node))
          .map(link -> link.hints().known())
          .orElse(List.of())
          .forEach(place -> places.putIfAbsent(place, node));
    }
    peerFinder
        .map(PeerFinder::places)
        .orElse(List.of())
        .forEach(place -> places.putIfAbsent(place, AdmissionAnswer.UNKNOWN_PLACE));
    return places;
  }

  private void resume() {
    LOG.log(
        System.Logger.Level.WARNING,
        "a majority of meta's voters has let this node in: it is no longer suspended");
    links.values().stream().flatMap(link -> link.lanes().stream()).forEach(PeerLane::retry);
  }

  /** Whether a node is missing and no node is connected at this address. */
  private boolean mayHelp(PeerAddress place) {
    return links.values().stream().anyMatch(link -> !link.isOpen())
        && links.values().stream().noneMatch(link -> link.isOpenAt(place));
  }

  private PeerLink link(long node) {
    var link = new PeerLink(node, local);
    for (PeerLane lane : link.lanes()) {
      Thread.ofPlatform().daemon().name(lane.threadName()).start(new RestartingTask(lane));
    }
    return link;
  }

  private void watch() {
    long now = System.nanoTime();
    links.values().forEach(link -> link.watch(now));
    acceptor.closeExpired(now);
  }
}
