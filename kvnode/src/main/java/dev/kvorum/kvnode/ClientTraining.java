package dev.kvorum.kvnode;

import dev.kvorum.kvnode.cli.Kv;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * The training run for the AOT cache of the short commands on keys. A start loads all classes of
 * its cache, and {@link StartupTraining} has those of a node. So this run starts none: a socket
 * gives the answers that a node would.
 */
public final class ClientTraining {
  private static final int FAILED = 3;
  private static final String VALUE = "application/octet-stream";

  private record Exchange(List<String> command, String status, String type, String body) {
    byte[] answer() {
      return ("HTTP/1.1 %s\r\nETag: \"1\"\r\nCache-Control: no-cache\r\nContent-Type: %s\r\n"
              + "Content-Length: %d\r\n\r\n%s")
          .formatted(status, type, body.length(), body)
          .getBytes(StandardCharsets.US_ASCII);
    }
  }

  private static final List<Exchange> EXCHANGES =
      List.of(
          new Exchange(List.of("put", "a", "hello"), "201 Created", VALUE, ""),
          new Exchange(List.of("get", "a"), "200 OK", VALUE, "hello"),
          new Exchange(List.of("get", "a", "--json"), "200 OK", VALUE, "hello"),
          new Exchange(List.of("add", "n"), "200 OK", "text/plain", "1"),
          new Exchange(List.of("delete", "a"), "204 No Content", VALUE, ""),
          new Exchange(
              List.of("scan", "--prefix=a"),
              "200 OK",
              "application/x-ndjson",
              "{\"key\":\"a\",\"value\":\"hello\",\"etag\":\"\\\"1\\\"\"}\n"));

  private ClientTraining() {}

  public static void main(String[] args) throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      Thread.ofPlatform().daemon().start(() -> EXCHANGES.forEach(each -> answer(server, each)));
      CommandEnvironment process = CommandEnvironment.ofProcess();
      var environment =
          new CommandEnvironment(
              process.in(),
              process.out(),
              process.err(),
              Map.of("KVORUM_ENDPOINTS", "http://127.0.0.1:" + server.getLocalPort()));
      for (Exchange exchange : EXCHANGES) {
        if (Kv.run(exchange.command().toArray(String[]::new), environment, Main.program()) != 0) {
          Runtime.getRuntime().halt(FAILED); // writes no cache
        }
      }
    }
    System.exit(0);
  }

  private static void answer(ServerSocket server, Exchange exchange) {
    try (Socket client = server.accept()) {
      var request =
          new BufferedReader(
              new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
      if (request.readLine() != null) {
        client.getOutputStream().write(exchange.answer());
        request.transferTo(Writer.nullWriter()); // until the command has ended
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
