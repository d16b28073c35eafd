package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.client.admin.TopInfo.Counts;
import dev.kvorum.kvnode.admission.UserLoad;
import dev.kvorum.kvnode.text.Base64Text;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the busiest keys in fixed memory, by Space-Saving (Metwally et al., 2005) in each of some
 * stripes. A key with more than an eighth of its stripe's load is never lost. Thread-safe.
 */
final class HotKeys {
  private static final int STRIPE_BITS = 4;
  private static final int STRIPE_KEYS = 8;

  private final Stripe[] stripes =
      Stream.generate(Stripe::new).limit(1 << STRIPE_BITS).toArray(Stripe[]::new);

  static long weight(Counts counts) {
    return counts.requests() + counts.bytes() / UserLoad.REQUEST_BYTES;
  }

  /** Keeps the array of the key. */
  void add(String keyspace, byte[] key, Counts counts) {
    int hash = (Arrays.hashCode(key) + keyspace.hashCode()) * 0x9E3779B9; // Fibonacci hashing
    stripes[hash >>> (Integer.SIZE - STRIPE_BITS)].add(hash, keyspace, key, counts);
  }

  /** Each key has what was counted since it last came in, so never too much. */
  List<TopInfo.KeyRow> rows() {
    return Stream.of(stripes)
        .flatMap(stripe -> stripe.entries().stream())
        .map(
            entry ->
                new TopInfo.KeyRow(
                    entry.keyspace(),
                    Optional.empty(),
                    Optional.of(Base64Text.of(entry.key())),
                    entry.counts()))
        .toList();
  }

  private record Entry(String keyspace, byte[] key, Counts counts) {}

  private static final class Stripe {
    private final int[] hashes = new int[STRIPE_KEYS];
    private final Entry[] entries = new Entry[STRIPE_KEYS];

    /** A key inherits the weight of the one that it replaces. */
    private final long[] weights = new long[STRIPE_KEYS];

    private int size;

    synchronized void add(int hash, String keyspace, byte[] key, Counts counts) {
      int lightest = 0;
      for (int i = 0; i < size; i++) {
        if (hashes[i] == hash
            && entries[i].keyspace().equals(keyspace)
            && Arrays.equals(entries[i].key(), key)) {
          entries[i] = new Entry(keyspace, key, entries[i].counts().plus(counts));
          weights[i] += weight(counts);
          return;
        }
        lightest = weights[i] < weights[lightest] ? i : lightest;
      }
      int place = size < STRIPE_KEYS ? size++ : lightest;
      hashes[place] = hash;
      entries[place] = new Entry(keyspace, key, counts);
      weights[place] += weight(counts);
    }

    synchronized List<Entry> entries() {
      return List.of(Arrays.copyOf(entries, size));
    }
  }
}
