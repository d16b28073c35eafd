package dev.kvorum.operator.user;

import dev.kvorum.client.admin.TokenInfo;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.operator.model.ObjectNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides about a user's tokens. Of the operator's tokens only the one in the Secret stays. Tokens
 * that people have made stay, too.
 *
 * @param kept the id of the Secret's token; empty: a new token is needed
 * @param revoked the ids of tokens to revoke
 */
record TokenPlan(Optional<String> kept, List<String> revoked) {

  /**
   * @param user as a node shows it
   * @param stored the id of the token in the Secret
   */
  static TokenPlan of(UserInfo user, Optional<String> stored) {
    List<String> own = new ArrayList<>();
    for (TokenInfo token : user.tokens()) {
      if (token.note().equals(ObjectNames.TOKEN_NOTE)) {
        own.add(token.id());
      }
    }
    Optional<String> kept = stored.filter(own::contains);
    kept.ifPresent(own::remove);
    return new TokenPlan(kept, own);
  }

  boolean changesNothing() {
    return kept.isPresent() && revoked.isEmpty();
  }
}
