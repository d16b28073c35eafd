package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;

/** A request in flight. It gets at most one answer, and none after its sender has restarted. */
final class SimRequest {

  private final SimNode from;
  private final PeerResponseHandler handler;
  private final long life;
  private boolean answered;

  SimRequest(SimNode from, PeerResponseHandler handler) {
    this.from = from;
    this.handler = handler;
    life = from.life();
  }

  void replied(byte[] payload) {
    answer(new PeerResponse.Replied(payload));
  }

  void refused(String why) {
    answer(new PeerResponse.NotTaken(why));
  }

  void cancel() {
    answer(new PeerResponse.Lost("given up"));
  }

  private void answer(PeerResponse peerResponse) {
    if (from.isAway()) {
      from.after(0, () -> answer(peerResponse));
    } else if (!answered && from.runs() && from.life() == life) {
      answered = true;
      handler.answered(peerResponse);
    }
  }
}
