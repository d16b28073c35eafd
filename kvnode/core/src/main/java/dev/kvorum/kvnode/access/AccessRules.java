package dev.kvorum.kvnode.access;

import dev.kvorum.kvnode.access.Authentication.Reason;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;

/** One revision of the users, indexed for requests. */
public final class AccessRules {

  private record Entry(StoredToken token, Principal principal) {}

  private final long revision;
  private final Map<String, Entry> byTokenId = new HashMap<>();

  public AccessRules(AccessState state) {
    revision = state.revision();
    for (User user : state.users()) {
      var principal = new Principal(user);
      user.tokens().forEach(token -> byTokenId.put(token.id(), new Entry(token, principal)));
    }
  }

  public long revision() {
    return revision;
  }

  public Authentication authenticate(Token token, long nowMillis) {
    Entry entry = byTokenId.get(token.id());
    if (entry == null
        || !MessageDigest.isEqual(bytes(entry.token().sha256()), bytes(token.sha256()))) {
      return new Authentication.Failed(Reason.UNKNOWN_TOKEN, "token " + token.id());
    }
    return entry.token().isExpiredAt(nowMillis)
        ? new Authentication.Failed(
            Reason.EXPIRED_TOKEN, "token %s of %s".formatted(token.id(), entry.principal().name()))
        : new Authentication.Proven(entry.principal(), entry.token().expiresAtMillis());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
