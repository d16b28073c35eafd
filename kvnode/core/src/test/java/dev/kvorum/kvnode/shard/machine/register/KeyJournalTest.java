package dev.kvorum.kvnode.shard.machine.register;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyJournalTest {

  private static final int KEY_BYTES = 20;

  /** Room for about 2,300 entries. */
  private final HeapAccount account = new HeapBudget(2 << 20).account(HeapShare.JOURNALS);

  private final JournalMemory memory = new JournalMemory(account);
  private final KeyJournal journal = new KeyJournal(memory);

  @Test
  void pagesHaveEachEntryAfterAPositionOnce() {
    JournalPosition position = append(journal, 1, 100);
    JournalPosition end = append(journal, 101, 2_000);
    List<Long> versions = new ArrayList<>();
    while (!position.equals(end)) {
      KeyJournal.Page page = journal.after(position).orElseThrow();
      page.entries().forEach(entry -> versions.add(entry.version()));
      position = position.after(page.entries());
    }

    assertEquals(LongStream.rangeClosed(101, 2_000).boxed().toList(), versions);
    assertEquals(List.of(), journal.after(end).orElseThrow().entries());
  }

  @Test
  void allJournalsOfANodeShareOneLimit() {
    JournalPosition early = append(journal, 1, 10);
    JournalPosition end = append(journal, 11, 20);
    var busy = new KeyJournal(memory);
    JournalPosition recent = append(busy, 1, 10_000);
    append(busy, 10_001, 10_010);

    assertTrue(account.usedBytes() <= account.limitBytes());
    assertEquals(Optional.empty(), journal.after(early));
    assertEquals(List.of(), journal.after(end).orElseThrow().entries());
    assertEquals(Optional.empty(), busy.after(JournalPosition.EMPTY));
    assertEquals(10, busy.after(recent).orElseThrow().entries().size());
    busy.clear();
    assertEquals(0, account.usedBytes());
  }

  @Test
  void anEntryWithoutRoomLeavesAGap() {
    JournalPosition before = append(journal, 1, 10);
    append(journal, List.of(new JournalEntry(new byte[JournalMemory.CHUNK_BYTES], 11)));
    JournalPosition after = append(journal, 12, 20);
    assertEquals(Optional.empty(), journal.after(before));

    account.add(account.limitBytes());
    append(journal, 21, 200);
    assertEquals(Optional.empty(), journal.after(after));
  }

  /** Otherwise the others skip the first writes that an old copy of a disk has taken. */
  @Test
  void ruleL14_aPositionOfAnotherHistoryIsRefused() {
    var oldCopy = new KeyJournal(memory);
    append(oldCopy, 1, 10);
    JournalPosition lost = append(journal, 1, 20);

    assertEquals(Optional.empty(), oldCopy.after(lost));
    append(oldCopy, 101, 110);
    assertEquals(Optional.empty(), oldCopy.after(lost));
    append(oldCopy, 111, 120);
    assertEquals(Optional.empty(), oldCopy.after(lost));
  }

  @Test
  void fingerprintsAreThoseOfTheNewestEntries() {
    append(journal, 1, 1_000);
    long[] known = journal.fingerprintsSince(JournalPosition.EMPTY, 2);

    assertTrue(Arrays.binarySearch(known, entry(1_000).fingerprint()) >= 0);
    assertTrue(Arrays.binarySearch(known, entry(1).fingerprint()) < 0);
  }

  private static JournalPosition append(KeyJournal to, long firstVersion, long lastVersion) {
    return append(
        to,
        LongStream.rangeClosed(firstVersion, lastVersion).mapToObj(KeyJournalTest::entry).toList());
  }

  private static JournalPosition append(KeyJournal to, List<JournalEntry> entries) {
    to.append(entries, Map.of());
    return to.state().end();
  }

  private static JournalEntry entry(long version) {
    return new JournalEntry(new byte[KEY_BYTES], version);
  }
}
