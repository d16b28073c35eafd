package dev.kvorum.kvnode.access;

import dev.kvorum.client.admin.AdminLevel;
import java.util.List;
import java.util.regex.Pattern;

/** A user with its rights, tokens and limits. */
public record User(
    String name,
    List<Grant> grants,
    AdminLevel admin,
    List<StoredToken> tokens,
    RateLimits limits) {

  public static final int GRANTS_MAX = 16;
  public static final int TOKENS_MAX = 4;
  public static final String NAME_FORM =
      "has up to 63 characters of a-z, 0-9, '-', '.' and '_', and begins with a letter or a digit.";

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,62}");

  public User {
    grants = List.copyOf(grants);
    tokens = List.copyOf(tokens);
  }

  /** One without limits. */
  public User(String name, List<Grant> grants, AdminLevel admin, List<StoredToken> tokens) {
    this(name, grants, admin, tokens, RateLimits.NONE);
  }

  /** A token is none, so that one that is passed as a name by mistake isn't stored. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches() && !text.startsWith(Token.PREFIX);
  }

  public User withTokens(List<StoredToken> changed) {
    return new User(name, grants, admin, changed, limits);
  }

  public User with(RateLimits changed) {
    return new User(name, grants, admin, tokens, changed);
  }
}
