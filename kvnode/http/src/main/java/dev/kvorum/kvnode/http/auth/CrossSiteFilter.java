package dev.kvorum.kvnode.http.auth;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.http.common.AuditLog;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.ServerRequestHeaders;
import io.helidon.webserver.http.ServerRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prevents web pages of other sites from calling a port through a user's browser (CSRF), and lets
 * pages of allowed origins read its responses. Other clients send neither {@code Origin} nor {@code
 * Sec-Fetch-Site}, and pages can't change these headers.
 *
 * <pre>{@code
 * curl -H 'Origin: https://other.example' http://127.0.0.1:9081/admin/status
 * HTTP/1.1 403 Forbidden
 * }</pre>
 */
public final class CrossSiteFilter {

  private static final HeaderName SEC_FETCH_SITE = HeaderNames.create("Sec-Fetch-Site");
  private static final HeaderName SEC_FETCH_MODE = HeaderNames.create("Sec-Fetch-Mode");

  /** Otherwise a browser may run a stored value as a script of the console's origin. */
  public static final Header NO_SNIFF =
      HeaderValues.createCached("X-Content-Type-Options", "nosniff");

  private static final List<String> WITH_KEYS = List.of("/kv", "/admin/comparison");
  private static final List<String> LOCALHOST = List.of("localhost");

  /** Which web pages may call the port. */
  enum Pages {
    /** Any page, but browsers show responses and allow writes to pages of allowed origins only. */
    ANY,
    /** Pages of the node's own origin and of allowed ones. */
    ALLOWED,
    /**
     * As {@link #ALLOWED}, but {@code *} doesn't count, so that not every page may administrate.
     */
    NAMED,
    /**
     * As {@link #NAMED}, on a port that may be forwarded to a user's machine, and has no
     * certificate to prove its name.
     */
    NAMED_WITHOUT_TLS;

    boolean administrate() {
      return this == NAMED || this == NAMED_WITHOUT_TLS;
    }
  }

  private final Pages pages;
  private final AuditLog audit;
  private final List<String> hosts;
  private final CrossOrigin crossOrigin;

  private CrossSiteFilter(AllowedSites sites, Pages pages, AuditLog audit) {
    this.audit = audit;
    this.pages = pages;
    hosts = sites.hosts().stream().map(host -> host.toLowerCase(Locale.ROOT)).toList();
    crossOrigin = new CrossOrigin(pages.administrate() ? sites.namedOrigins() : sites.origins());
  }

  public static CrossSiteFilter ofClients(AllowedSites sites, AuditLog audit) {
    return new CrossSiteFilter(sites, sites.hosts().isEmpty() ? Pages.ANY : Pages.ALLOWED, audit);
  }

  public static CrossSiteFilter ofPlainAdmin(AllowedSites sites, AuditLog audit) {
    return new CrossSiteFilter(sites, Pages.NAMED_WITHOUT_TLS, audit);
  }

  public static CrossSiteFilter ofTlsAdmin(AllowedSites sites, AuditLog audit) {
    return new CrossSiteFilter(sites, Pages.NAMED, audit);
  }

  /** A refusal or the response to a preflight; empty if the service is to handle the request. */
  public Optional<HttpResponse> refusalOrPreflight(ServerRequest request) {
    boolean forAll = pages == Pages.ANY && !comesWithoutPreflight(request);
    ServerRequestHeaders headers = request.headers();
    if (forAll && crossOrigin.isOff() && !headers.contains(HeaderNames.ORIGIN)) {
      return Optional.empty();
    }
    String host = headers.first(HeaderNames.HOST).orElse("");
    List<String> names = hosts.isEmpty() && mayBeRebound(request) ? LOCALHOST : hosts;
    if (!names.isEmpty() && !isOwn(host, names)) {
      return refused(
          request,
          "This node isn't called '"
              + QueryParameters.quoted(host)
              + "': use its IP address, or name the host in allowed-hosts.");
    }
    if (crossOrigin.allowed(headers).isPresent()) {
      return CrossOrigin.isPreflight(request)
          ? Optional.of(CrossOrigin.preflight(request))
          : Optional.empty();
    }
    Optional<String> origin = headers.first(HeaderNames.ORIGIN);
    if (!forAll && isOfOtherSite(headers, origin, host)) {
      return refused(
          request,
          "A page of "
              + origin.map(QueryParameters::quoted).orElse("another site")
              + " can't call this port: name its origin in allowed-origins.");
    }
    return Optional.empty();
  }

  /** The headers for browsers that every response has. */
  public List<Header> responseHeaders(ServerRequestHeaders request) {
    List<Header> cors = crossOrigin.headers(request);
    return pages.administrate() ? Stream.concat(cors.stream(), Stream.of(NO_SNIFF)).toList() : cors;
  }

  /**
   * Whether this may be a page that has pointed its own name at this node. Each of its changes has
   * an {@code Origin}, and never one with {@code https}, for which it lacks a certificate. Its
   * reads look like those of a program, so they are refused only for keys on a forwarded admin
   * port. Other requests may use any name, as those through an ingress or a sidecar proxy do.
   */
  private boolean mayBeRebound(ServerRequest request) {
    ServerRequestHeaders headers = request.headers();
    Optional<String> origin =
        headers.first(HeaderNames.ORIGIN).filter(_ -> crossOrigin.allowed(headers).isEmpty());
    if (origin.filter(page -> !page.startsWith("https://")).isPresent()) {
      return true;
    }
    return pages == Pages.NAMED_WITHOUT_TLS
        && request.remotePeer().address() instanceof InetSocketAddress peer
        && peer.getAddress().isLoopbackAddress()
        && (WITH_KEYS.stream().anyMatch(request.prologue().uriPath().rawPath()::startsWith)
            || origin.isPresent());
  }

  /**
   * Browsers ask before they send a PUT or DELETE of another origin, and get no permission. A POST
   * they send at once, as that of a form: any page could write a batch.
   */
  private static boolean comesWithoutPreflight(ServerRequest request) {
    return request.prologue().method().text().equals("POST");
  }

  /** Prevents DNS rebinding: IP addresses are safe, and browsers always send a host. */
  private static boolean isOwn(String host, List<String> names) {
    if (host.isEmpty() || host.startsWith("[")) {
      return true;
    }
    int colon = host.indexOf(':');
    String name = (colon < 0 ? host : host.substring(0, colon)).toLowerCase(Locale.ROOT);
    return names.contains(name) || isAddress(name);
  }

  /** No host name ends in a number: browsers take all of these for IPv4 addresses, too. */
  private static boolean isAddress(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c != '.' && (c < '0' || c > '9')) {
        return false;
      }
    }
    return true;
  }

  /**
   * Browsers omit {@code Sec-Fetch-Site} over plain HTTP to other machines. They still send {@code
   * Origin} with every request that could change something or whose response a page could read.
   */
  private static boolean isOfOtherSite(
      ServerRequestHeaders headers, Optional<String> origin, String host) {
    Optional<String> site = headers.first(SEC_FETCH_SITE);
    if (site.isEmpty()) {
      return origin.isPresent() && !isOriginOf(host, origin.get());
    }
    boolean own = site.get().equals("same-origin") || site.get().equals("none");
    boolean link = origin.isEmpty() && headers.first(SEC_FETCH_MODE).orElse("").equals("navigate");
    return !own && !link;
  }

  private static boolean isOriginOf(String host, String origin) {
    return CrossOrigin.normal("http://" + host).equals(CrossOrigin.normal(origin))
        || CrossOrigin.normal("https://" + host).equals(CrossOrigin.normal(origin));
  }

  private Optional<HttpResponse> refused(ServerRequest request, String detail) {
    audit.refused("refused", ProblemType.CROSS_SITE.slug(), detail, request.remotePeer().address());
    return Optional.of(Problems.answer(ProblemType.CROSS_SITE, detail));
  }
}
