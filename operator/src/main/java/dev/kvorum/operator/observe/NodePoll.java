package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.AdminRequest;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * The answers of all nodes to one request, by ordinal.
 *
 * @param unverified why the operator and a node that runs don't trust each other. Such a node is
 *     unknown, and not down: its pod keeps the state that Kubernetes reports
 */
record NodePoll<T extends Record>(
    SortedMap<Integer, T> answers, SortedMap<Integer, String> unverified) {

  private static final Logger LOG = System.getLogger(NodePoll.class.getName());

  /** Asks all nodes at once, and waits for them. */
  static <T extends Record> NodePoll<T> of(
      NodeAdminClient admin, SortedMap<Integer, AdminEndpoint> nodes, AdminRequest<T> request) {
    NodePoll<T> poll = new NodePoll<>(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.forEach(
          (ordinal, node) -> threads.execute(() -> poll.ask(admin, ordinal, node, request)));
    }
    return poll;
  }

  private void ask(
      NodeAdminClient admin, int ordinal, AdminEndpoint node, AdminRequest<T> request) {
    try {
      AdminResponse<T> answer = admin.send(node, request);
      if (answer.isSuccess()) {
        answers.put(ordinal, answer.value());
        return;
      }
      if (answer.status() == HttpURLConnection.HTTP_UNAUTHORIZED) {
        unverified.put(ordinal, "it doesn't take the operator's certificate");
      }
      LOG.log(Level.DEBUG, "{0}{1}: {2}", node.address(), request.http().target(), answer.why());
    } catch (IOException e) {
      distrust(e).ifPresent(why -> unverified.put(ordinal, why));
      LOG.log(Level.DEBUG, "{0}{1}: {2}", node.address(), request.http().target(), e.toString());
    }
  }

  /** Tells a refused certificate from a connection that broke, as when a node stops. */
  private static Optional<String> distrust(IOException failure) {
    return Stream.<Throwable>iterate(failure, cause -> cause != null, Throwable::getCause)
        .filter(
            cause ->
                cause instanceof CertificateException
                    || String.valueOf(cause.getMessage()).contains("Received fatal alert"))
        .reduce((_, deeper) -> deeper)
        .map(cause -> String.valueOf(cause.getMessage()));
  }
}
