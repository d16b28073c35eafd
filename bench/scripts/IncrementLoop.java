import dev.kvorum.kvnode.cli.Kv;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Overwrites 1,000 keys and makes an increment, again and again, without the start of a JVM each
 * time. Arguments: the URL of the keyspace, its number of keys, the number of increments, the
 * folder.
 */
public final class IncrementLoop {
  public static void main(String[] args) throws Exception {
    var random = new Random(1);
    var node = new NodeProgram(null, null, null, IncrementLoop.class, "bench");
    String[] command = {"backup", "create", "--incremental", "--to", args[3]};
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (int i = 0; i < Integer.parseInt(args[2]); i++) {
        String value = "%0128d".formatted(i);
        String lines =
            random
                .ints(1000, 0, Integer.parseInt(args[1]))
                .mapToObj(key -> "{\"key\":\"key%08d\",\"value\":\"%s\"}\n".formatted(key, value))
                .collect(Collectors.joining());
        var batch =
            HttpRequest.newBuilder(URI.create(args[0]))
                .POST(HttpRequest.BodyPublishers.ofString(lines))
                .build();
        String answer = http.send(batch, HttpResponse.BodyHandlers.ofString()).body();
        var said = new ByteArrayOutputStream();
        var out = new PrintStream(said, true);
        if (!answer.endsWith("\"failed\":0}\n")
            || Kv.run(
                    command,
                    new CommandEnvironment(
                        InputStream.nullInputStream(), out, out, System.getenv()),
                    node)
                != 0) {
          throw new IllegalStateException(
              "increment " + i + ": " + said + answer.lines().toList().getLast());
        }
      }
    }
  }
}
