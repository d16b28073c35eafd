package dev.kvorum.kvnode.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NameSuggestionTest {

  private static final List<String> KNOWN =
      List.of("--prefix", "--limit", "--reverse", "-h", "scan", "status");

  @Test
  void aFewWrongLettersAreForgiven() {
    assertEquals(Optional.of("--prefix"), NameSuggestion.closest("--prfix=a/", KNOWN));
    assertEquals(Optional.of("--limit"), NameSuggestion.closest("--limti", KNOWN));
    assertEquals(Optional.of("scan"), NameSuggestion.closest("sacn", KNOWN));
    assertEquals(Optional.of("--reverse"), NameSuggestion.closest("--rev", KNOWN));
  }

  @Test
  void anotherWordIsNotGuessedAt() {
    assertEquals(Optional.empty(), NameSuggestion.closest("--colour", KNOWN));
    assertEquals(Optional.empty(), NameSuggestion.closest("", KNOWN));
  }
}
