package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.JournalEntry;
import dev.kvorum.kvnode.shard.machine.register.KeyJournal;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the journal of a replica on another node, and copies the writes that the replica here
 * lacks. It copies the value that a key has there now, in one epoch, as a sweep does: an old entry
 * can't bring a deleted value back.
 *
 * @param known sorted fingerprints of entries that the replica here has, to spare reads of its
 *     engine
 */
record JournalCopy(OwnReplica own, long node, long[] known) {

  private static final StepSize KEYS_MAX = new StepSize("keys fetched for a journal", 1024, 1);
  static final StepSize BYTES_MAX = new StepSize("bytes fetched for a journal", 256 << 10, 16);

  /**
   * Reads up to the end that the journal has now.
   *
   * @return the cursor, or a new one after a gap; empty if it has not come to the end
   */
  Optional<JournalCursor> from(JournalCursor cursor) {
    ShardDescriptor shard = own.shard();
    long endCount = Long.MAX_VALUE;
    while (cursor.position().count() < endCount) {
      ReplicaReply reply =
          ask(new ReplicaRequest.ReadJournal(shard.id(), shard.epoch(), cursor.position()));
      if (reply instanceof ReplicaReply.Gap gap) {
        return Optional.of(JournalCursor.afterGap(gap.end()));
      }
      if (!(reply instanceof ReplicaReply.Entries(KeyJournal.Page page)) || !copy(page.entries())) {
        return Optional.empty();
      }
      cursor.advance(page.entries());
      endCount = Math.min(endCount, page.end().count());
    }
    return Optional.of(cursor);
  }

  private boolean copy(List<JournalEntry> entries) {
    Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned); // each once
    Optional<List<JournalEntry>> lacking =
        own.whileOpen(() -> entries.stream().filter(this::lacks).toList());
    lacking.ifPresent(found -> found.forEach(entry -> keys.add(entry.key())));
    return lacking.isPresent() && fetch(List.copyOf(keys));
  }

  private boolean lacks(JournalEntry entry) {
    return Arrays.binarySearch(known, entry.fingerprint()) < 0
        && new RegisterReader(own.replica().machine())
            .find(entry.key(), own.shard().epoch())
            .filter(here -> here.version() >= entry.version())
            .isEmpty();
  }

  private boolean fetch(List<byte[]> keys) {
    ShardDescriptor shard = own.shard();
    int done = 0;
    while (done < keys.size()) {
      List<byte[]> asked = keys.subList(done, Math.min(done + KEYS_MAX.get(), keys.size()));
      ReplicaReply reply =
          ask(new ReplicaRequest.GetValues(shard.id(), shard.epoch(), BYTES_MAX.get(), asked));
      if (!(reply instanceof ReplicaReply.Found(long _, List<RegisterValue> values))
          || !own.copy(rows(asked, values))) {
        return false;
      }
      done += values.size();
    }
    return true;
  }

  /** A key whose deletion is forgotten has no row. */
  private static List<RegisterPage.Row> rows(List<byte[]> keys, List<RegisterValue> values) {
    List<RegisterPage.Row> rows = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      if (!values.get(i).equals(RegisterValue.NOTHING)) {
        rows.add(new RegisterPage.Row(keys.get(i), values.get(i)));
      }
    }
    return rows;
  }

  private ReplicaReply ask(ReplicaRequest request) {
    var round = new Round<ReplicaReply>(List.of(node), 1);
    if (own.goesOn().getAsBoolean()) {
      own.context().calls().ask(round, _ -> request, own.deadlineNanos());
    }
    return round.answers().getOrDefault(node, ReplicaReply.unavailable());
  }
}
