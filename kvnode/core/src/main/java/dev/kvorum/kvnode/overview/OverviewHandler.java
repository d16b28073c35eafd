package dev.kvorum.kvnode.overview;

import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Answers {@link OverviewRequest}s. */
public final class OverviewHandler implements RequestHandler {

  private final Executor threads;

  /** The reply is empty until the HTTP servers have started. */
  private volatile Function<OverviewRequest, byte[]> source = _ -> new byte[0];

  public OverviewHandler(Executor threads) {
    this.threads = threads;
  }

  void answerWith(Function<OverviewRequest, byte[]> replies) {
    source = replies;
  }

  @Override
  public void handle(long node, byte[] payload, Reply reply) {
    OverviewRequest request = OverviewRequest.decode(payload);
    threads.execute(() -> reply.send(source.apply(request)));
  }
}
