package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import java.io.IOException;

/** Sends one request to an address, on a thread of its own. */
final class OneShotRequest implements Runnable {

  /** Stands for the node at the address, whose id is not known. */
  private static final long NOBODY = 0;

  private final LocalNode local;
  private final PeerAddress address;
  private final byte[] question;
  private final PeerResponseHandler handler;

  OneShotRequest(
      LocalNode local, PeerAddress address, byte[] question, PeerResponseHandler handler) {
    this.local = local;
    this.address = address;
    this.question = question;
    this.handler = handler;
  }

  @Override
  public void run() {
    handler.answered(answer());
  }

  private PeerResponse answer() {
    try (PeerChannel channel = local.dialer().dial(address)) {
      Hello theirs = Handshake.ask(channel, local.hello(Hello.Purpose.ONE_SHOT, 0), local.limits());
      return local
          .oldLevel(theirs)
          .<PeerResponse>map(refusal -> new PeerResponse.NotTaken(refusal.because()))
          .orElseGet(() -> ask(channel));
    } catch (RefusedException e) {
      local.refusedBy(NOBODY, e.refusal());
      return new PeerResponse.NotTaken(e.refusal().because());
    } catch (IOException e) {
      return new PeerResponse.NotTaken(words(e));
    }
  }

  /** Closes the channel itself, as an error from here on must not count as "not sent". */
  private PeerResponse ask(PeerChannel channel) {
    try (channel) {
      return new PeerResponse.Replied(OneShotConnection.ask(channel, question));
    } catch (IOException e) {
      return new PeerResponse.Lost(words(e));
    }
  }

  private static String words(IOException e) {
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }
}
