package dev.kvorum.kvnode.engine;

import java.util.Arrays;

/**
 * A byte array as key of a hash map. It is comparable, so that maliciously colliding keys cost a
 * tree search and not a scan of a list.
 */
public record HashedKey(byte[] bytes) implements Comparable<HashedKey> {

  @Override
  public boolean equals(Object other) {
    return other instanceof HashedKey(byte[] others) && Arrays.equals(bytes, others);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public int compareTo(HashedKey other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }
}
