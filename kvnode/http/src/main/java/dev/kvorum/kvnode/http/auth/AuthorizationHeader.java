package dev.kvorum.kvnode.http.auth;

import dev.kvorum.kvnode.access.Token;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * Finds the token in an {@code Authorization} header: after {@code Bearer} (RFC 6750), or as the
 * password of {@code Basic} (RFC 7617), whose name is ignored.
 *
 * <pre>{@code
 * curl -u "any:$TOKEN" http://127.0.0.1:8081/kv/default/a
 * }</pre>
 */
final class AuthorizationHeader {

  private static final String BEARER = "Bearer ";
  private static final String BASIC = "Basic ";

  private AuthorizationHeader() {}

  /** The text may be a damaged token. Other passwords, such as a proxy's own, give none. */
  static Optional<String> token(String header) {
    return credentials(BEARER, header)
        .or(
            () ->
                credentials(BASIC, header)
                    .flatMap(AuthorizationHeader::password)
                    .filter(password -> password.startsWith(Token.PREFIX)));
  }

  private static Optional<String> credentials(String scheme, String header) {
    return header.regionMatches(true, 0, scheme, 0, scheme.length())
        ? Optional.of(header.substring(scheme.length()).strip())
        : Optional.empty();
  }

  private static Optional<String> password(String base64) {
    try {
      String pair = new String(Base64.getDecoder().decode(base64), StandardCharsets.ISO_8859_1);
      int colon = pair.indexOf(':');
      return colon < 0 ? Optional.empty() : Optional.of(pair.substring(colon + 1).strip());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
