package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.client.http.Surrogates;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.meta.Keyspace;
import io.helidon.webserver.http.ServerRequest;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Reads the bodies of requests for users and tokens. Nothing unclear is taken for a right. */
final class UserBody {

  /** All grants with the longest prefixes, escaped. */
  private static final int BYTES_MAX = 32 << 10;

  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);
  private static final String USER =
      "The body is an object such as {\"grants\":[{\"keyspace\":\"default\",\"prefix\":\"orders/\","
          + "\"may\":[\"read\",\"write\"]}],\"admin\":\"view\"}.";
  private static final String TOKEN =
      "The body is empty, or an object such as {\"expiresInSeconds\":86400,\"note\":\"for CI\"}.";

  private static final String LIMITS =
      "The body is an object such as {\"requestsPerSecond\":500,\"bytesPerSecond\":1048576}.";

  private UserBody() {}

  /** A user without tokens. */
  static User user(String name, ServerRequest request) {
    JsonNode body =
        JsonRequestBody.parse(
            BodyReader.read(request, BYTES_MAX), AdminBodies.UserRights.class, USER);
    JsonNode grants = body.path("grants");
    if (!grants.isArray() && !grants.isMissingNode()) {
      throw JsonRequestBody.bad("'grants' is a list. " + USER);
    }
    if (grants.size() > User.GRANTS_MAX) {
      throw JsonRequestBody.bad("A user has up to %d grants.".formatted(User.GRANTS_MAX));
    }
    return new User(
        name,
        grants.valueStream().map(UserBody::grant).distinct().toList(),
        admin(body.path("admin")),
        List.of());
  }

  static RateLimits limits(ServerRequest request) {
    JsonNode body = JsonRequestBody.read(request, UserInfo.Limits.class, LIMITS);
    return new RateLimits(limit(body, "requestsPerSecond"), limit(body, "bytesPerSecond"));
  }

  private static long limit(JsonNode body, String member) {
    JsonNode value = body.path(member);
    if (body.has(member)
        && (!value.isIntegralNumber() || !value.canConvertToLong() || value.asLong() < 0)) {
      throw JsonRequestBody.bad(
          "'%s' is a positive whole number, or 0 for no limit.".formatted(member));
    }
    return value.asLong();
  }

  /** A token with its secret, and what the cluster keeps of it. */
  record NewToken(Token token, StoredToken stored) {}

  /** The token that the body brings, or a random one. */
  static NewToken token(ServerRequest request, long nowMillis) {
    byte[] bytes = BodyReader.read(request, HttpLimits.ADMIN_BODY_BYTES_MAX);
    JsonNode body =
        bytes.length == 0
            ? Json.object()
            : JsonRequestBody.parse(bytes, AdminBodies.NewToken.class, TOKEN);
    String note = text(body, "note");
    if (note.length() > StoredToken.NOTE_CHARS_MAX) {
      throw JsonRequestBody.bad(
          "'note' has up to %d characters.".formatted(StoredToken.NOTE_CHARS_MAX));
    }
    Token token = body.has("token") ? given(body) : Token.generate(new SecureRandom());
    long expiry = expiry(body.path("expiresInSeconds"), nowMillis);
    return new NewToken(
        token, new StoredToken(token.id(), token.sha256(), Token.redact(note), nowMillis, expiry));
  }

  private static Token given(JsonNode body) {
    return Token.parse(text(body, "token"))
        .orElseThrow(
            () ->
                JsonRequestBody.bad(
                    "'token' is a whole token that a cluster has made, or is left out."));
  }

  private static long expiry(JsonNode seconds, long nowMillis) {
    if (seconds.isMissingNode()) {
      return StoredToken.NEVER;
    }
    if (!seconds.isIntegralNumber()
        || !seconds.canConvertToLong()
        || seconds.asLong() < 1
        || seconds.asLong() > LIFETIME_MAX.toSeconds()) {
      throw JsonRequestBody.bad(
          "'expiresInSeconds' is a whole number, from a second to 100 years.");
    }
    return nowMillis + Duration.ofSeconds(seconds.asLong()).toMillis();
  }

  private static Grant grant(JsonNode json) {
    JsonRequestBody.check(json, UserInfo.Grant.class, USER);
    String keyspace = text(json, "keyspace");
    if (!Keyspace.isName(keyspace) && !keyspace.equals(Grant.ANY_KEYSPACE)) {
      throw JsonRequestBody.bad(
          "A grant's 'keyspace' is * for all, or a name, which " + Keyspace.NAME_FORM);
    }
    String prefix = text(json, "prefix");
    if (Surrogates.indexOfHalfPair(prefix) >= 0
        || prefix.getBytes(StandardCharsets.UTF_8).length > Grant.PREFIX_BYTES_MAX) {
      throw JsonRequestBody.bad(
          "A grant's 'prefix' has up to %d bytes of UTF-8.".formatted(Grant.PREFIX_BYTES_MAX));
    }
    JsonNode may = json.path("may");
    if (!may.isArray() || may.isEmpty()) {
      throw badRights();
    }
    return new Grant(keyspace, prefix, may.valueStream().map(UserBody::right).toList());
  }

  private static Right right(JsonNode json) {
    return Arrays.stream(Right.values())
        .filter(right -> right.text().equals(json.textValue()))
        .findFirst()
        .orElseThrow(UserBody::badRights);
  }

  private static AdminLevel admin(JsonNode json) {
    return json.isMissingNode()
        ? AdminLevel.NONE
        : Arrays.stream(AdminLevel.values())
            .filter(level -> level.text().equals(json.textValue()))
            .findFirst()
            .orElseThrow(
                () -> JsonRequestBody.bad("'admin' is view, operate or all, or is left out."));
  }

  /** Empty if it is left out. A null is refused: as a prefix it would grant all keys. */
  private static String text(JsonNode object, String member) {
    JsonNode json = object.path(member);
    if (!json.isTextual() && !json.isMissingNode()) {
      throw JsonRequestBody.bad("'%s' is a string.".formatted(member));
    }
    return json.asText();
  }

  private static Problem.ProblemException badRights() {
    return JsonRequestBody.bad("A grant's 'may' is a list of \"read\", \"write\" or both.");
  }
}
