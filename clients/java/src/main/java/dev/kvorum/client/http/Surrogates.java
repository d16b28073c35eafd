package dev.kvorum.client.http;

/**
 * Half a surrogate pair has no UTF-8. {@link String#getBytes} would give a question mark, and so
 * another key or value.
 */
public final class Surrogates {

  private Surrogates() {}

  /** The index of the first surrogate without its other half, or -1. */
  public static int indexOfHalfPair(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (!Character.isSupplementaryCodePoint(text.codePointAt(i))) {
          return i;
        }
        i++;
      }
    }
    return -1;
  }
}
