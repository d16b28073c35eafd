package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A real S3 server on loopback with the bucket {@code backups}. It checks signatures. */
final class MinioServer implements AutoCloseable {

  static final String USER = "backup";
  static final String PASSWORD = "only-for-tests";

  private final Process process;
  private final int port;

  /** Skips the test if there is no {@code minio} on the PATH. */
  MinioServer(Path folder) throws IOException, InterruptedException {
    Assumptions.assumeTrue(
        Stream.of(System.getenv("PATH").split(":"))
            .anyMatch(each -> Files.isExecutable(Path.of(each, "minio"))),
        "no minio on the PATH: .ci/s3 installs one");
    Path data = Files.createDirectories(folder.resolve("data/backups")).getParent();
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    var command =
        new ProcessBuilder(
            "minio",
            "server",
            "--quiet",
            "--certs-dir",
            folder.resolve("certs").toString(),
            "--address",
            "127.0.0.1:" + port,
            data.toString());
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
    Path log = folder.resolve("minio.log");
    process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    while (!isReady()) {
      assertFalse(process.waitFor(200, TimeUnit.MILLISECONDS), Files.readString(log));
    }
  }

  int port() {
    return port;
  }

  private boolean isReady() {
    try (InputStream _ =
        URI.create("http://127.0.0.1:" + port + "/minio/health/cluster").toURL().openStream()) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
