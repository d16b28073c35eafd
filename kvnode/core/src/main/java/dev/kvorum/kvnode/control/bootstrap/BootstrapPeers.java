package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.peer.JoinTransport;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerProbe;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.system.OptionalThreads;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Asks at all addresses at once. Blocks for seconds, until each has answered or counts as silent.
 */
public final class BootstrapPeers {

  private static final Executor THREADS = OptionalThreads.orCaller("kvorum-bootstrap-probe");

  private final JoinTransport joinTransport;
  private final PeerProbe probe;
  private final byte[] question;

  public BootstrapPeers(JoinTransport joinTransport, PeerProbe probe, byte[] question) {
    this.joinTransport = joinTransport;
    this.probe = probe;
    this.question = question;
  }

  public Map<PeerAddress, BootstrapPeer> probe(List<PeerAddress> places) {
    Map<PeerAddress, CompletableFuture<BootstrapPeer>> asked = new LinkedHashMap<>();
    places.forEach(place -> asked.put(place, ask(place)));
    Map<PeerAddress, BootstrapPeer> seen = new LinkedHashMap<>();
    asked.forEach((place, sighting) -> seen.put(place, sighting.join()));
    return seen;
  }

  private CompletableFuture<BootstrapPeer> ask(PeerAddress place) {
    var answer = new CompletableFuture<PeerResponse>();
    joinTransport.requestOnce(place, question, answer::complete);
    return answer.thenApplyAsync(
        heard ->
            switch (heard) {
              case PeerResponse.Replied(byte[] payload) ->
                  BootstrapStatus.decode(payload)
                      .<BootstrapPeer>map(BootstrapPeer.Answered::new)
                      .orElseGet(() -> identify(place, "its answer is of another release"));
              case PeerResponse.NotTaken(String why) -> identify(place, why);
              case PeerResponse.Lost(String why) -> identify(place, why);
              case PeerResponse.Busy _ -> identify(place, "it has too much to do");
            },
        THREADS);
  }

  /** A node that refuses the question, or is too old to be asked, still identifies itself. */
  private BootstrapPeer identify(PeerAddress place, String why) {
    try {
      PeerIdentity there = probe.identify(place);
      return new BootstrapPeer.StatusUnknown(
          "node %s of %s (%s)"
              .formatted(
                  PeerIdentity.name(there.node()),
                  there.cluster().map(cluster -> "cluster " + cluster).orElse("no cluster"),
                  why));
    } catch (IOException e) {
      return new BootstrapPeer.Silent(e.getMessage() == null ? why : e.getMessage());
    }
  }
}
