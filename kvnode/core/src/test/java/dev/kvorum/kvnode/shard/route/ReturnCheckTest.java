package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReturnCheckTest {

  private static final int NODES = 6;
  private static final int SETS = 1 << NODES;

  /** Compares with a search through all sets of nodes that may be away, each a mask of bits. */
  @Test
  void requestsWaitExactlyIfMetaCanDoWithoutAMajorityOfTheShardAroundThisNode() {
    for (int voters = 1; voters < SETS; voters++) {
      for (int ofMeta = 1; ofMeta < SETS; ofMeta++) {
        assertEquals(
            isPossible(voters, ofMeta),
            ReturnCheck.mayBeFencedUnnoticed(0, nodes(voters), nodes(ofMeta)),
            nodes(voters) + " with meta on " + nodes(ofMeta));
      }
    }
  }

  private static boolean isPossible(int voters, int ofMeta) {
    return IntStream.range(0, SETS)
        .filter(away -> (away & voters & 1) == 1)
        .anyMatch(away -> hasMajority(away, voters) && hasMajority(~away, ofMeta));
  }

  private static boolean hasMajority(int some, int all) {
    return 2 * Integer.bitCount(some & all) > Integer.bitCount(all);
  }

  private static List<Long> nodes(int mask) {
    return LongStream.range(0, NODES).filter(node -> (mask >> node & 1) == 1).boxed().toList();
  }
}
