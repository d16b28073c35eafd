package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RequestOnlyPeers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Answers each request at once as the script says; {@link #SILENCE} answers only when the request
 * is cancelled.
 */
final class FakePeers implements RequestOnlyPeers {

  static final PeerResponse SILENCE = new PeerResponse.Lost("said by nobody");

  final List<Long> asked = Collections.synchronizedList(new ArrayList<>());
  final List<Long> shardsAsked = Collections.synchronizedList(new ArrayList<>());
  BiFunction<Long, ForwardedRequest, PeerResponse> script =
      (_, _) -> new PeerResponse.NotTaken("nobody is there");

  @Override
  public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
    ForwardedRequest request = RequestCodec.decode(payload);
    asked.add(node);
    shardsAsked.add(request.shard());
    PeerResponse peerResponse = script.apply(node, request);
    if (peerResponse != SILENCE) {
      handler.answered(peerResponse);
    }
    return () -> handler.answered(new PeerResponse.Lost("cancelled"));
  }
}
