package dev.kvorum.kvnode.shard.machine.command;

import java.util.Arrays;

/**
 * A key for hash maps. It is comparable, so that keys with equal hash codes don't make a map slow.
 */
public record HashedKey(byte[] bytes) implements Comparable<HashedKey> {
  @Override
  public boolean equals(Object other) {
    return other instanceof HashedKey key && Arrays.equals(bytes, key.bytes);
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
