package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.kvorum.operator.FlakyConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** A MinIO server on this machine with the bucket {@code backups}. Pods reach it by a proxy. */
final class S3Server implements AutoCloseable {

  private static final String USER = "backup";
  private static final String PASSWORD = "only-for-tests";

  private final Path bucket;
  private final Process process;
  private final FlakyConnection proxy;
  private final String url;
  private volatile boolean hasStalled;

  /** Skips the test without {@code minio}, or without an address that pods reach. */
  S3Server(RunSettings settings, Path scratch) throws IOException {
    assumeFalse(settings.hostAddress().isEmpty(), "E2E_HOST is not set: pods reach no S3 server");
    bucket = Files.createDirectories(scratch.resolve("data/backups"));
    InetSocketAddress address = freeAddress();
    process = start(address, scratch);
    InetAddress host = InetAddress.getByName(settings.hostAddress());
    proxy = new FlakyConnection(host, address.getHostString(), address.getPort());
    url = "http://%s:%d".formatted(host.getHostAddress(), proxy.port());
    Await.until("MinIO serves", Await.LONG, () -> notReady(address));
  }

  /** The content of the Secret of backups. */
  Map<String, String> variables() {
    return Map.of(
        "AWS_ENDPOINT_URL", url,
        "AWS_ACCESS_KEY_ID", USER,
        "AWS_SECRET_ACCESS_KEY", PASSWORD);
  }

  /**
   * Requests whose first line begins with this pattern never reach the server. That keeps a client
   * in one phase of its work until the test has killed it.
   */
  void stall(String requestLine) {
    hasStalled = false;
    Pattern pattern = Pattern.compile(requestLine);
    proxy.stall(
        request -> {
          boolean matches = pattern.matcher(request).lookingAt();
          if (matches) {
            hasStalled = true;
          }
          return matches;
        });
  }

  void awaitStall() {
    Await.until(
        "a request stalls", Await.LONG, () -> hasStalled ? Optional.empty() : Optional.of("none"));
  }

  void passAll() {
    proxy.stall(_ -> false);
  }

  /** The number of objects with this file name. MinIO keeps a folder for each. */
  long count(String name) throws IOException {
    try (Stream<Path> all = Files.walk(bucket)) {
      return all.filter(path -> path.endsWith(name)).count();
    }
  }

  @Override
  public void close() throws IOException {
    proxy.close();
    process.destroyForcibly().onExit().join();
  }

  private static Process start(InetSocketAddress address, Path scratch) {
    var command =
        new ProcessBuilder(
            List.of(
                "minio",
                "server",
                "--quiet",
                "--certs-dir=" + scratch.resolve("certs"),
                "--address=127.0.0.1:" + address.getPort(),
                scratch.resolve("data").toString()));
    command
        .environment()
        .putAll(
            Map.of(
                "MINIO_ROOT_USER",
                USER,
                "MINIO_ROOT_PASSWORD",
                PASSWORD,
                "MINIO_UPDATE",
                "off",
                "MINIO_BROWSER",
                "off"));
    try {
      return command
          .redirectErrorStream(true)
          .redirectOutput(scratch.resolve("minio.log").toFile())
          .start();
    } catch (IOException e) {
      throw new TestAbortedException("minio is not on the PATH: see .ci/s3", e);
    }
  }

  private static InetSocketAddress freeAddress() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      return new InetSocketAddress(socket.getInetAddress(), socket.getLocalPort());
    }
  }

  private static Optional<String> notReady(InetSocketAddress address) {
    try {
      URI.create("http://127.0.0.1:%d/minio/health/cluster".formatted(address.getPort()))
          .toURL()
          .openStream()
          .close();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e.toString());
    }
  }
}
