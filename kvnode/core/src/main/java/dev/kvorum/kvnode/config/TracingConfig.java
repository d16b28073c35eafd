package dev.kvorum.kvnode.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Optional;

/**
 * Which requests are logged as slow, and which go to a collector of traces.
 *
 * @param slowRequest a request is slow if it is in the store for longer
 * @param endpoint the URL that takes spans by OTLP over HTTP; empty if there is none
 * @param ratio the share of requests that go there without a sampled {@code traceparent}
 */
public record TracingConfig(Duration slowRequest, Optional<URI> endpoint, double ratio) {

  private static final String TRACES_PATH = "/v1/traces";

  static TracingConfig read(ConfigReader settings) {
    String ratio = settings.text("tracing-ratio");
    // YAML tools rewrite 0.00001 as 1.0e-05.
    if (!ratio.matches("[0-9]*[.]?[0-9]+([eE]-[0-9]{1,2})?") || Double.parseDouble(ratio) > 1) {
      throw settings.wrong("tracing-ratio", "a number from 0 to 1, as 0.01");
    }
    return new TracingConfig(
        settings.duration("slow-request"), endpoint(settings), Double.parseDouble(ratio));
  }

  private static Optional<URI> endpoint(ConfigReader settings) {
    String text = settings.text("tracing-endpoint");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      var url = new URI(text);
      if (text.matches("https?://(?!https?://)[^@?#]*")
          && url.getHost() != null
          && url.getPort() <= Settings.PORT_MAX) {
        return Optional.of(url.getPath().length() <= 1 ? url.resolve(TRACES_PATH) : url);
      }
    } catch (URISyntaxException e) {
      // refused below
    }
    throw settings.wrong(
        "tracing-endpoint", "the URL of a collector for OTLP over HTTP, as http://collector:4318");
  }
}
