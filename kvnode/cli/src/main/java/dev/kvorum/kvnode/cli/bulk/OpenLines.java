package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.WriteOutcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The lines of a batch that are neither written nor rejected, and which of them may go into a
 * request. Lines are numbered from 0.
 */
final class OpenLines {
  private final int[] keyHashes;
  private final LineAnswer[] answers;
  private final BitSet open = new BitSet();
  private final BitSet inDoubt = new BitSet();

  /** Invariant: {@link #takeEnded} has returned the answers of all lines before this one. */
  private int first;

  /**
   * @param keyHashes one for each line. Keys with equal hashes count as one key
   */
  OpenLines(int[] keyHashes) {
    this.keyHashes = keyHashes;
    answers = new LineAnswer[keyHashes.length];
    open.set(0, keyHashes.length);
  }

  int first() {
    return first;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Whether an open line may have been written, or may be yet. */
  boolean isAnyInDoubt() {
    return !inDoubt.isEmpty();
  }

  /** Call it only if {@link #isAnyInDoubt}. */
  int firstInDoubt() {
    return inDoubt.nextSetBit(0);
  }

  /**
   * For a request without a writer: the first open line and <em>all</em> after it, also those that
   * were written. Otherwise:
   *
   * <ol>
   *   <li>line 10 sets a key, and so does line 5000;
   *   <li>line 10 is refused, line 5000 is written;
   *   <li>line 10 alone is sent again and written, and the key keeps the old value.
   * </ol>
   */
  List<Integer> fromFirst() {
    return IntStream.range(first, answers.length).boxed().toList();
  }

  /** For a request with a writer: the first open line of each key. */
  List<Integer> firstOfEachKey(int linesMax) {
    Set<Integer> keys = new HashSet<>();
    return open.stream().filter(line -> keys.add(keyHashes[line])).limit(linesMax).boxed().toList();
  }

  /** Records the answers to a request, and returns those of its lines that are still open. */
  List<Integer> answer(List<Integer> lines, List<LineAnswer> given) {
    List<Integer> stillOpen = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      int line = lines.get(i);
      WriteOutcome outcome = given.get(i).outcome();
      answers[line] = given.get(i);
      open.set(line, !outcome.isFinal());
      if (outcome.isFinal()) {
        inDoubt.clear(line);
      } else {
        inDoubt.set(line, inDoubt.get(line) || outcome == WriteOutcome.UNKNOWN);
        stillOpen.add(line);
      }
    }
    return stillOpen;
  }

  /** The last answer to a line that was sent. */
  LineAnswer lastAnswer(int line) {
    return answers[line];
  }

  /** Moves {@link #first} to the first open line, and returns the answers of those before it. */
  List<LineAnswer> takeEnded() {
    int from = first;
    first = open.isEmpty() ? answers.length : open.nextSetBit(0);
    return Arrays.asList(answers).subList(from, first);
  }
}
