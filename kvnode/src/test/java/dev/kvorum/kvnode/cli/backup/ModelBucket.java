package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The bucket {@code backups} in memory, with rules that a test can turn on. */
final class ModelBucket implements HttpHandler {
  static final String TIERING = "INTELLIGENT_TIERING";

  private static final String ENCRYPTION = "x-amz-server-side-encryption";
  private static final int PAGE_ENTRIES = 10;

  final Map<String, byte[]> objects = new ConcurrentHashMap<>();
  volatile Predicate<String> isArchived = _ -> false;

  /** The storage class of all objects. */
  volatile String storageClass = "GLACIER";

  /** The objects that were read, wholly or in part. Intelligent-Tiering doesn't archive them. */
  final Set<String> accessed = ConcurrentHashMap.newKeySet();

  volatile Comparator<String> order = Comparator.naturalOrder();
  volatile String region = "us-east-1";
  volatile int wrongRegionStatus = 301;

  /** The kind of encryption and the key that the policy demands; empty for no policy. */
  volatile List<String> encryption = List.of();

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      String key = exchange.getRequestURI().getPath().replaceFirst("/backups/?", "");
      exchange.getResponseHeaders().add("x-amz-bucket-region", region);
      if (!header(exchange, "Authorization").contains("/" + region + "/")) {
        refuse(exchange, wrongRegionStatus, "WrongRegion");
      } else if (exchange.getRequestMethod().equals("PUT")) {
        put(exchange, key, body);
      } else if (exchange.getRequestMethod().equals("DELETE")) {
        objects.remove(key);
        exchange.sendResponseHeaders(204, -1);
      } else if (exchange.getRequestMethod().equals("HEAD")) {
        head(exchange, key);
      } else if (key.isEmpty()) {
        list(exchange);
      } else if (!objects.containsKey(key)) {
        refuse(exchange, 404, "NoSuchKey");
      } else if (isArchived.test(key)) {
        refuse(exchange, 403, "InvalidObjectState");
      } else {
        get(exchange, key);
      }
    }
  }

  private void head(HttpExchange exchange, String key) throws IOException {
    exchange.getResponseHeaders().add("x-amz-storage-class", storageClass);
    if (storageClass.equals(TIERING) && isArchived.test(key)) {
      exchange.getResponseHeaders().add("x-amz-archive-status", "ARCHIVE_ACCESS");
    }
    exchange.sendResponseHeaders(objects.containsKey(key) ? 200 : 404, -1);
  }

  private void get(HttpExchange exchange, String key) throws IOException {
    accessed.add(key);
    if (header(exchange, "Range").equals("bytes=0-0")) {
      answer(exchange, 206, new byte[] {objects.get(key)[0]});
    } else {
      answer(exchange, 200, objects.get(key));
    }
  }

  private void put(HttpExchange exchange, String key, byte[] body) throws IOException {
    if (!encryption.isEmpty()) {
      if (!encryption.equals(
          List.of(
              header(exchange, ENCRYPTION), header(exchange, ENCRYPTION + "-aws-kms-key-id")))) {
        refuse(exchange, 403, "AccessDenied");
        return;
      }
      exchange.getResponseHeaders().add(ENCRYPTION, encryption.getFirst());
    }
    objects.put(key, body);
    exchange.sendResponseHeaders(200, -1);
  }

  /** Both the token and {@code start-after} are positions in the bucket's own order. */
  private void list(HttpExchange exchange) throws IOException {
    Map<String, String> query = new HashMap<>();
    Stream.of(exchange.getRequestURI().getRawQuery().split("&"))
        .map(pair -> (pair + "=").split("=", -1))
        .forEach(pair -> query.put(pair[0], URLDecoder.decode(pair[1], UTF_8)));
    String prefix = query.getOrDefault("prefix", "");
    String after = query.getOrDefault("continuation-token", query.get("start-after"));
    List<String> entries =
        objects.keySet().stream()
            .filter(key -> key.startsWith(prefix))
            .map(
                key -> {
                  int slash =
                      query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
                  return slash < 0 ? key : key.substring(0, slash + 1);
                })
            .distinct()
            .filter(entry -> after == null || order.compare(entry, after) > 0)
            .sorted(order)
            .limit(PAGE_ENTRIES)
            .toList();
    var xml = new StringBuilder("<ListBucketResult><Name>backups</Name>");
    for (String entry : entries) {
      xml.append(
          entry.endsWith("/")
              ? "<CommonPrefixes><Prefix>" + entry + "</Prefix></CommonPrefixes>"
              : "<Contents><Key>" + entry + "</Key></Contents>");
    }
    if (entries.size() == PAGE_ENTRIES) {
      xml.append(
          "<IsTruncated>true</IsTruncated><NextContinuationToken>"
              + entries.getLast()
              + "</NextContinuationToken>");
    }
    answer(exchange, 200, (xml + "</ListBucketResult>").getBytes(UTF_8));
  }

  private static String header(HttpExchange exchange, String name) {
    return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
  }

  private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    answer(
        exchange,
        status,
        "<Error><Code>%s</Code><Message>No.</Message></Error>".formatted(code).getBytes(UTF_8));
  }

  private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }
}
