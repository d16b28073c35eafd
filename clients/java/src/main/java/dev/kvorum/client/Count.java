package dev.kvorum.client;

/**
 * The size of a range.
 *
 * @param keys how many it has
 * @param valueBytes the sum of the sizes of their values
 */
public record Count(long keys, long valueBytes) {
  Count plus(Count other) {
    return new Count(keys + other.keys, valueBytes + other.valueBytes);
  }
}
