package dev.kvorum.kvnode.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.client.admin.AdminLevel;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TokenTest {

  private final Token token = Token.generate(new SplittableRandom(1));

  /** Stored hashes and tokens in Secrets have to work with every later version. */
  @Test
  void aTokenAndItsHashAreTheseTexts() {
    String text = "kvt_0123456789ab_" + "0".repeat(64) + "_15da994a";
    Token known = Token.parse(text).orElseThrow();
    assertEquals("0123456789ab", known.id());
    assertEquals(
        "96d3112d9c883926bb2a2a78bd152c2adbf6c4cdff1f4e068986c8e16e6f551c", known.sha256());
    assertEquals(90, token.text().length());
  }

  @Test
  void aTokenThatIsCutOrChangedAnywhereIsNone() {
    String text = token.text();
    assertEquals(text, Token.parse(text).orElseThrow().text());
    for (int at = 0; at < text.length(); at++) {
      String other = text.charAt(at) == 'a' ? "b" : "a";
      assertEquals(Optional.empty(), Token.parse(text.substring(0, at)));
      assertEquals(
          Optional.empty(), Token.parse(text.substring(0, at) + other + text.substring(at + 1)));
    }
  }

  @Test
  void onlyItsIdIsEverPrinted() {
    String shown = "kvt_" + token.id() + "_***";
    assertEquals(shown, token.toString());
    assertEquals("a " + shown + " b", Token.redact("a " + token.text().substring(0, 40) + " b"));
  }

  @Test
  void theIdOfAnotherTokenProvesNothing() {
    Token other = Token.generate(new SplittableRandom(2));
    var stored = new StoredToken(token.id(), other.sha256(), "", 0, StoredToken.NEVER);
    var rules =
        new AccessRules(
            AccessState.EMPTY.with(new User("ann", List.of(), AdminLevel.ALL, List.of(stored))));
    assertInstanceOf(Authentication.Failed.class, rules.authenticate(token, 0));
  }
}
