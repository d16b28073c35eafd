package dev.kvorum.client;

import dev.kvorum.client.call.ClientLog;
import dev.kvorum.client.call.ExchangeListener;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Gives the listener of {@link Option#explain} each request of its call. */
record ExplanationReporter(Consumer<Explanation> listener) implements ExchangeListener {

  @Override
  public void ended(Endpoint endpoint, Optional<Response> response, long nanos) {
    var explanation =
        new Explanation(
            endpoint.toString(),
            response.isPresent() ? OptionalInt.of(response.get().status()) : OptionalInt.empty(),
            Duration.ofNanos(nanos),
            response.flatMap(answer -> answer.header("Server-Timing")).orElse(""));
    try {
      listener.accept(explanation);
    } catch (Throwable broken) {
      // The caller must learn the outcome of its write.
      ClientLog.warn("The listener of explanations has failed", broken);
    }
  }
}
