package dev.kvorum.client.http;

import dev.kvorum.client.tls.ClientTls;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a node, or of a load balancer before nodes.
 *
 * @param isSecure whether it speaks TLS
 */
public record Endpoint(String host, int port, boolean isSecure, Credentials credentials) {

  /** The client ports of {@code kv local}. */
  public static final String LOCAL =
      "http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083";

  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;
  private static final int PORT_MAX = 65_535;
  private static final Pattern AUTHORITY =
      Pattern.compile("(?<host>\\[[0-9A-Fa-f:.%]+]|[^:@\\[\\]]+)(:(?<port>[0-9]{1,5}))?");

  /** Without TLS and credentials. */
  public Endpoint(String host, int port) {
    this(host, port, false, Credentials.NONE);
  }

  /** Reads a list like {@code http://127.0.0.1:8081,http://127.0.0.1:8082}. */
  public static List<Endpoint> parseList(String urls) {
    return parseList(urls, "http");
  }

  /**
   * @param scheme of the endpoints that are written as {@code host:port}
   */
  public static List<Endpoint> parseList(String urls, String scheme) {
    List<Endpoint> endpoints =
        Arrays.stream(urls.split(","))
            .map(String::strip)
            .filter(url -> !url.isEmpty())
            .map(url -> parse(url, scheme))
            .toList();
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException(
          "no endpoint is given; write for example http://127.0.0.1:8081");
    }
    return endpoints;
  }

  /** Reads {@code http://host:port}, {@code https://host:port} or {@code host:port}. */
  public static Endpoint parse(String url) {
    return parse(url, "http");
  }

  private static Endpoint parse(String url, String scheme) {
    URI uri;
    try {
      uri = new URI(url.contains("://") ? url : scheme + "://" + url);
    } catch (URISyntaxException unreadable) {
      throw new IllegalArgumentException(
          "'" + url + "' is no URL; write for example http://127.0.0.1:8081");
    }
    boolean isSecure = "https".equalsIgnoreCase(uri.getScheme());
    if (!isSecure && !"http".equalsIgnoreCase(uri.getScheme())) {
      throw new IllegalArgumentException("'" + url + "': only http:// and https:// are supported");
    }
    // Not URI.getHost, which knows no names with '_', as containers and services often have.
    Matcher authority = AUTHORITY.matcher(String.valueOf(uri.getRawAuthority()));
    boolean nothingMore =
        List.of("", "/").contains(String.valueOf(uri.getPath()))
            && uri.getQuery() == null
            && uri.getFragment() == null;
    if (!authority.matches() || !nothingMore) {
      throw new IllegalArgumentException(
          "'" + url + "' should be http://host:port and nothing more");
    }
    String port = authority.group("port");
    int usual = isSecure ? HTTPS_PORT : HTTP_PORT;
    return new Endpoint(
        authority.group("host"),
        port == null ? usual : portOf(port, url),
        isSecure,
        Credentials.NONE);
  }

  private static int portOf(String text, String url) {
    int port = Integer.parseInt(text);
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException("'" + url + "': a port is a number from 1 to " + PORT_MAX);
    }
    return port;
  }

  public Endpoint with(Credentials other) {
    return new Endpoint(host, port, isSecure, other);
  }

  /** Empty if it speaks no TLS. */
  public Optional<ClientTls> tls() {
    return isSecure ? Optional.of(credentials.tls().orElseThrow().get()) : Optional.empty();
  }

  /** The value of a {@code Host} header. */
  public String authority() {
    return host + ":" + port;
  }

  @Override
  public String toString() {
    return (isSecure ? "https://" : "http://") + authority();
  }
}
