package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Common HTTP clients, which send values without knowing their length. */
@Tag("process")
class ClientsTest {

  private static final long TIMEOUT_SECONDS = 300;
  private static final Path NOTHING = Path.of("/dev/null");

  @AutoClose private final TestServers servers = new TestServers();
  private final String url = "http://127.0.0.1:" + servers.servers.clientPort() + "/kv/default/";

  @TempDir private Path directory;

  @Test
  void curlSendsWhatItReads() throws Exception {
    byte[] value = new byte[300_000];
    Arrays.fill(value, (byte) 'v');
    Path file = Files.write(directory.resolve("value"), value);
    assertEquals("201", run(file, "curl", "-sS", "-w%{http_code}", "-T", "-", url + "a"));
    assertArrayEquals(value, stored("a"));
    assertEquals(
        "201", run(file, "curl", "-sS", "-w%{http_code}", "-T", "-", url + "b", "-HExpect:"));
    assertArrayEquals(value, stored("b"));
    assertEquals(
        new String(value, StandardCharsets.US_ASCII), run(file, "curl", "-sS", "-0", url + "a"));
  }

  @Test
  void pythonSendsEmptyFilesAndGenerators() throws Exception {
    String found =
        run(NOTHING, "python3", "-c", "import importlib.util as u; print(u.find_spec('requests'))");
    assumeTrue(
        !found.startsWith("None"),
        "Python's requests isn't installed, so it isn't tried: pip install requests");
    runScript(
        "put.py",
        """
            import io, sys, requests
            session = requests.Session()
            for key, data in ('a', io.BytesIO(b'')), ('b', (part for part in (b'one', b'two'))):
                session.put(sys.argv[1] + key, data=data).raise_for_status()
            """,
        "python3");
    assertArrayEquals(new byte[0], stored("a"));
    assertEquals("onetwo", text("b"));
  }

  @Test
  void nodeSendsStreams() throws Exception {
    runScript(
        "put.mjs",
        """
            import http from 'node:http';
            const url = process.argv[2];
            const part = (text) => new TextEncoder().encode(text);
            const body = new ReadableStream({
              start(stream) { stream.enqueue(part('one')); stream.enqueue(part('two')); stream.close(); },
            });
            const answer = await fetch(url + 'a', {method: 'PUT', body, duplex: 'half'});
            if (answer.status !== 201) throw new Error(answer.status);
            const request = http.request(url + 'b', {method: 'PUT'}, (answer) => {
              if (answer.statusCode !== 201) throw new Error(answer.statusCode);
              answer.resume();
            });
            request.write('three');
            request.end('four');
            """,
        "node");
    assertEquals("onetwo", text("a"));
    assertEquals("threefour", text("b"));
  }

  @Test
  void goSendsReaders() throws Exception {
    runScript(
        "put.go",
        """
            package main

            import (
              "io"
              "net/http"
              "os"
              "strings"
            )

            func main() {
              request, _ := http.NewRequest("PUT", os.Args[1]+"a", io.MultiReader(strings.NewReader("one"), strings.NewReader("two")))
              answer, err := http.DefaultClient.Do(request)
              if err != nil || answer.StatusCode != 201 {
                panic(answer)
              }
            }
            """,
        "go",
        "run");
    assertEquals("onetwo", text("a"));
  }

  @Test
  void javaSendsStreams() throws Exception {
    try (var client = HttpClient.newHttpClient()) {
      var body =
          HttpRequest.BodyPublishers.ofInputStream(
              () -> new ByteArrayInputStream(RawConnection.latin1("one")));
      var answer =
          client.send(
              HttpRequest.newBuilder(URI.create(url + "a")).PUT(body).build(),
              HttpResponse.BodyHandlers.discarding());
      assertEquals(201, answer.statusCode());
    }
    assertEquals("one", text("a"));
  }

  @Test
  void apacheBenchGetsAnswersOnOneConnectionAndOnMany() throws Exception {
    servers.client("PUT /kv/default/a", "value");
    String many = run(NOTHING, "ab", "-n100", "-c4", url + "a");
    assertTrue(many.contains("Complete requests:      100"), many);
    assertFalse(many.contains("Non-2xx"), many);
    String kept = run(NOTHING, "ab", "-k", "-n100", "-c4", url + "a");
    assertTrue(kept.contains("Keep-Alive requests:    100"), kept);
    assertFalse(kept.contains("Non-2xx"), kept);
  }

  private byte[] stored(String key) {
    return servers.store.rows.get(RawConnection.latin1(key)).value();
  }

  private String text(String key) {
    return new String(stored(key), StandardCharsets.US_ASCII);
  }

  /** Runs a script with the URL of the keys as its argument. */
  private void runScript(String name, String text, String... interpreter) throws Exception {
    Path script = Files.writeString(directory.resolve(name), text);
    run(
        script,
        Stream.concat(Stream.of(interpreter), Stream.of(script.toString(), url))
            .toArray(String[]::new));
  }

  /** Returns the output; fails if the program does, and skips the test if it isn't installed. */
  private String run(Path input, String... command) throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(place -> Files.isExecutable(Path.of(place, command[0]))),
        command[0] + " isn't installed, so it isn't tried");
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectInput(input.toFile())
            .redirectOutput(output.toFile())
            .redirectErrorStream(true)
            .start();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
    String told = Files.readString(output, StandardCharsets.ISO_8859_1);
    assertEquals(0, process.exitValue(), told);
    return told;
  }
}
