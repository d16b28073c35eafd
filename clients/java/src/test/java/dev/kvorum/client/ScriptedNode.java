package dev.kvorum.client;

import dev.kvorum.client.http.ScriptedServer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Answers as a script says, and keeps the requests. Unlike a {@link ScriptedServer} it reads
 * bodies, serves several connections at once, and keeps them open.
 */
public final class ScriptedNode implements AutoCloseable {
  /** Closes the connection in place of an answer. */
  public static final String BREAK = "";

  public static final String SILENCE = "silence";

  public final List<Received> requests = new CopyOnWriteArrayList<>();
  public final List<Socket> connections = new CopyOnWriteArrayList<>();

  /** The answer to questions about routes, which the script doesn't get. At first a refusal. */
  public volatile String routes = problem(400, "bad-parameter");

  public volatile boolean closesAfterAnswer;

  /** Refuses requests that would wait in line, which the script then doesn't get. */
  public volatile boolean lacksLines;

  public final AtomicInteger routeQuestions = new AtomicInteger();

  /** Connections on which nothing arrives any more, as after a NAT has forgotten them. */
  public final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();

  /** The requests on those. */
  public final List<String> unanswered = new CopyOnWriteArrayList<>();

  private final ServerSocket socket = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private final Function<Received, String> script;

  /** A request, with each byte as a character. */
  public record Received(String head, String body) {
    /** Method and target, without the parameters that the transport adds. */
    public String line() {
      return head.substring(0, head.indexOf(" HTTP/1.1"))
          .replaceAll("[?&](writer|timeout)=[^&]*", "");
    }

    /** Empty if it is missing. */
    public String parameter(String name) {
      return find("[?&]" + name + "=([^& ]*)");
    }

    /** Empty if it is missing. */
    public String header(String name) {
      return find("\r\n" + name + ": ([^\r]*)");
    }

    private String find(String pattern) {
      var found = Pattern.compile(pattern).matcher(head);
      return found.find() ? found.group(1) : "";
    }
  }

  /** The last answer is repeated. */
  public ScriptedNode(String... answers) throws IOException {
    this(inTurn(ScriptedServer.inTurn(answers)));
  }

  public ScriptedNode(Function<Received, String> script) throws IOException {
    this.script = script;
    start(this::accept);
  }

  private static Function<Received, String> inTurn(UnaryOperator<String> answers) {
    return request -> answers.apply(request.head());
  }

  /** An answer after which the connection stays open. */
  public static String answer(int status, String body, String... headers) {
    return ScriptedServer.response(status, body, headers).replace("Connection: close\r\n", "");
  }

  public static String problem(int status, String type, String... headers) {
    return answer(status, ScriptedServer.problemJson(type, type, "Details."), headers);
  }

  /** A success on a key of this version. */
  public static String ok(int version, String body) {
    return answer(200, body, "ETag: \"" + version + "\"");
  }

  /** JSON lines, written with {@code '} for {@code "}. */
  public static String lines(int status, String... lines) {
    return answer(
        status,
        (String.join("\n", lines) + "\n").replace('\'', '"'),
        "Content-Type: application/x-ndjson");
  }

  public String url() {
    return "http://127.0.0.1:" + socket.getLocalPort();
  }

  /** With time for a busy machine. */
  public KvorumBuilder client() {
    return Kvorum.builder().endpoints(url()).timeout(Duration.ofSeconds(60));
  }

  /** Of a new client, whose connections end with this node. */
  public Keyspace keyspace() {
    return client().build().keyspace("shop");
  }

  public List<String> parameters(String name) {
    return requests.stream().map(request -> request.parameter(name)).toList();
  }

  private static void start(Runnable work) {
    var thread = new Thread(work, "scripted-node");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = socket.accept();
        connections.add(client);
        start(() -> serve(client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket client) {
    try (client) {
      var in = new BufferedInputStream(client.getInputStream());
      while (true) {
        Received request = read(in);
        if (forgotten.contains(client)) {
          unanswered.add(request.line());
          continue;
        }
        if (request.head().startsWith("HEAD /health/live ")) {
          client.getOutputStream().write(answer(200, "").getBytes(StandardCharsets.ISO_8859_1));
          continue;
        }
        if (lacksLines && !request.parameter("wait").isEmpty()) {
          client
              .getOutputStream()
              .write(problem(400, "bad-parameter").getBytes(StandardCharsets.ISO_8859_1));
          continue;
        }
        boolean isForRoutes = request.parameter("routes").equals("true");
        if (isForRoutes) {
          routeQuestions.incrementAndGet();
        } else {
          requests.add(request);
        }
        String answer = isForRoutes ? routes : script.apply(request);
        if (answer.equals(BREAK)) {
          return;
        }
        if (!answer.equals(SILENCE)) {
          client.getOutputStream().write(answer.getBytes(StandardCharsets.ISO_8859_1));
          if (closesAfterAnswer && !isForRoutes) {
            return;
          }
        }
      }
    } catch (IOException gone) {
      // The client has closed the connection.
    }
  }

  private static Received read(InputStream in) throws IOException {
    String head = ScriptedServer.readHead(in);
    String length = new Received(head, "").header("Content-Length");
    byte[] body = in.readNBytes(length.isEmpty() ? 0 : Integer.parseInt(length));
    return new Received(head, new String(body, StandardCharsets.ISO_8859_1));
  }

  @Override
  public void close() throws IOException {
    socket.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
