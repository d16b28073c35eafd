package dev.kvorum.operator.user;

import com.fasterxml.jackson.databind.JsonNode;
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
  static TokenPlan of(JsonNode user, Optional<String> stored) {
    List<String> own = new ArrayList<>();
    for (JsonNode token : user.path("tokens")) {
      if (token.path("note").asText().equals(ObjectNames.TOKEN_NOTE)) {
        own.add(token.path("id").asText());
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
