package dev.kvorum.kvnode.http.auth;

import dev.kvorum.kvnode.access.AccessRules;
import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.access.Authentication;
import dev.kvorum.kvnode.access.Authentication.Reason;
import dev.kvorum.kvnode.access.Principal;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.http.connection.ClientSession;
import dev.kvorum.kvnode.http.connection.ClientSession.Remembered;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.tls.LiveTls;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the principal of a request: by its token, else by the certificate of its connection. */
public final class Authenticator {

  /** A connection's certificate is checked again this often, as CAs change and it may expire. */
  private static final long CERTIFICATE_MILLIS = LiveTls.RELOAD_INTERVAL.toMillis();

  private final Supplier<Optional<ClusterState>> cluster;
  private final Optional<LiveTls> tls;
  private final InstantSource clock;
  private volatile AccessRules rules = new AccessRules(AccessState.EMPTY);

  public Authenticator(
      Supplier<Optional<ClusterState>> cluster, Optional<LiveTls> tls, InstantSource clock) {
    this.cluster = cluster;
    this.tls = tls;
    this.clock = clock;
  }

  /** Whether this node has users to compare a token with. */
  boolean knowsUsers() {
    return cluster.get().isPresent();
  }

  Authentication authenticate(ServerRequest request, ClientSession session) {
    String header =
        request.headers().contains(HeaderNames.AUTHORIZATION)
            ? request.headers().get(HeaderNames.AUTHORIZATION).values()
            : "";
    Authentication found =
        header.isEmpty() && isForwarded(request)
            ? new Authentication.Failed(Reason.NO_TOKEN, "")
            : authenticate(header, session);
    return found instanceof Authentication.Failed failed
            && failed.reason() == Reason.NO_TOKEN
            && hasTokenElsewhere(request)
        ? new Authentication.Failed(Reason.MISPLACED_TOKEN, "")
        : found;
  }

  /**
   * The comparison takes the same time wherever it differs: behind a proxy, one connection carries
   * the requests of many users.
   */
  Authentication authenticate(String header, ClientSession session) {
    AccessRules current = rules();
    long now = clock.millis();
    byte[] bytes = header.getBytes(StandardCharsets.ISO_8859_1);
    Optional<Remembered> last = session.remembered();
    if (last.isPresent()
        && last.get().revision() == current.revision()
        && now < last.get().proven().untilMillis()
        && MessageDigest.isEqual(bytes, last.get().header())) {
      return last.get().proven();
    }
    Authentication found =
        header.isEmpty()
            ? byCertificate(session.certificates(), now)
            : byToken(header, current, now);
    if (found instanceof Authentication.Proven proven) {
      session.remember(new Remembered(bytes, current.revision(), proven));
    }
    return found;
  }

  private AccessRules rules() {
    Optional<ClusterState> state = cluster.get();
    AccessRules known = rules;
    if (state.isPresent() && state.get().access().revision() != known.revision()) {
      known = new AccessRules(state.get().access());
      rules = known;
    }
    return known;
  }

  private static Authentication byToken(String header, AccessRules rules, long nowMillis) {
    Optional<String> text = AuthorizationHeader.token(header);
    if (text.isEmpty()) {
      return new Authentication.Failed(Reason.MISPLACED_TOKEN, "");
    }
    return Token.parse(text.get())
        .map(token -> rules.authenticate(token, nowMillis))
        .orElseGet(() -> new Authentication.Failed(Reason.DAMAGED_TOKEN, ""));
  }

  private Authentication byCertificate(List<X509Certificate> chain, long nowMillis) {
    if (chain.isEmpty()) {
      return new Authentication.Failed(Reason.NO_TOKEN, "");
    }
    try {
      tls.orElseThrow().checkClient(chain);
      return new Authentication.Proven(Principal.NODE, nowMillis + CERTIFICATE_MILLIS);
    } catch (CertificateException e) {
      return new Authentication.Failed(Reason.BAD_CERTIFICATE, String.valueOf(e.getMessage()));
    }
  }

  /** A proxy that was given the nodes' Secret to check them may also show their certificate. */
  private static boolean isForwarded(ServerRequest request) {
    return request.headers().contains(HeaderNames.X_FORWARDED_FOR)
        || request.headers().contains(HeaderNames.FORWARDED);
  }

  private static boolean hasTokenElsewhere(ServerRequest request) {
    for (Header header : request.headers()) {
      if (header.values().contains(Token.PREFIX)) {
        return true;
      }
    }
    return request.prologue().query().rawValue().contains(Token.PREFIX);
  }
}
