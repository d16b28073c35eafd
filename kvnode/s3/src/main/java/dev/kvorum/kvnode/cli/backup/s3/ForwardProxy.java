package dev.kvorum.kvnode.cli.backup.s3;

import java.net.Authenticator;
import java.net.InetAddress;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP proxy that the environment names for a URL. The SDK alone ignores {@code HTTPS_PROXY},
 * and sends a proxy's password through the tunnel to the store.
 *
 * @param user empty for a proxy without a password
 */
record ForwardProxy(String variable, String host, int port, String user, String password) {

  private static final Pattern URL =
      Pattern.compile(
          "(?i:http://)?(?:(?<user>[^:/]*)(?::(?!//)(?<password>.*))?@)?"
              + "(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?/?");
  private static final int PORT_MAX = 65_535;

  /**
   * @throws IllegalArgumentException if the variable that applies is no URL of a plain proxy, or if
   *     an HTTPS store has only {@code HTTP_PROXY}
   */
  static Optional<ForwardProxy> of(URI target, S3Variables variables) {
    if (new NoProxyList(variables.first("no_proxy", "NO_PROXY").orElse("")).contains(target)) {
      return Optional.empty();
    }
    List<String> names =
        target.getScheme().equals("https")
            ? List.of("https_proxy", "HTTPS_PROXY")
            : List.of("http_proxy", "HTTP_PROXY");
    Optional<ForwardProxy> proxy =
        names.stream()
            .flatMap(name -> variables.first(name).map(url -> parse(name, url, target)).stream())
            .findFirst();
    if (proxy.isEmpty() && variables.first("http_proxy", "HTTP_PROXY").isPresent()) {
      throw new IllegalArgumentException(
          "HTTP_PROXY does not apply to https://: to use the proxy, set HTTPS_PROXY to its URL"
              + bypassAdvice(target));
    }
    return proxy;
  }

  /** Ends the message of a failure that a proxy may have caused. */
  static String bypassAdvice(URI target) {
    return "; to connect directly, add " + target.getHost() + " to NO_PROXY";
  }

  private static ForwardProxy parse(String variable, String url, URI target) {
    Matcher parts = URL.matcher(url);
    int port =
        parts.matches()
            ? Integer.parseInt(Objects.requireNonNullElse(parts.group("port"), "80"))
            : 0;
    if (port < 1 || port > PORT_MAX) { // the message omits the value, which may have a password
      throw new IllegalArgumentException(
          variable
              + " is not http://host:port or http://user:password@host:port"
              + bypassAdvice(target));
    }
    return new ForwardProxy(
        variable,
        parts.group("host"),
        port,
        decode(parts.group("user")),
        decode(parts.group("password")));
  }

  /** A plus sign, and a percent sign that begins no escape, stand for themselves. */
  private static String decode(@Nullable String text) {
    return text == null
        ? ""
        : URLDecoder.decode(
            text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
            StandardCharsets.UTF_8);
  }

  /** A URI has no host if the name has an underscore, and the SDK would bypass such a proxy. */
  URI url() {
    URI url = URI.create("http://" + host + ":" + port);
    try {
      return url.getHost() != null
          ? url
          : new URI(
              "http", null, InetAddress.getByName(host).getHostAddress(), port, null, null, null);
    } catch (UnknownHostException | URISyntaxException e) {
      throw new IllegalArgumentException(this + " can't be resolved", e);
    }
  }

  /** Answers one challenge: the JDK would send a wrong password 20 times, and lock the account. */
  Authenticator authenticator() {
    return new Authenticator() {
      private boolean hasAnswered;

      @Override
      protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        if (hasAnswered || getRequestorType() != RequestorType.PROXY) {
          return null;
        }
        hasAnswered = true;
        return new PasswordAuthentication(user, password.toCharArray());
      }
    };
  }

  /** Without the password. */
  @Override
  public String toString() {
    return "the proxy %s:%d of %s".formatted(host, port, variable);
  }
}
