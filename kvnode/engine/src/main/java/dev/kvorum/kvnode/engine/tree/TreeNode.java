package dev.kvorum.kvnode.engine.tree;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An immutable part of a {@link Tree}: all leaves are at the same depth, and no node but the root
 * is empty.
 */
sealed interface TreeNode permits LeafNode, BranchNode {

  /**
   * Maximum number of pairs of a leaf or children of a branch. Wider nodes make changes copy more,
   * narrower ones make the tree deeper.
   */
  int WIDTH = 32;

  /** A changed node below this size is joined with its neighbour if both fit into one. */
  int NARROW = WIDTH / 4;

  int size();

  /** The smallest key of this node. */
  byte[] first();

  /** The position of the smallest key at or above this one. */
  Optional<TreePosition> atOrAfter(byte[] key);

  /** The position of the largest key below this one. */
  Optional<TreePosition> below(byte[] key);

  /** The position of the largest key. */
  Optional<TreePosition> last();

  /** The only leaf below this node that can contain the key. */
  LeafNode leafOf(byte[] key);

  /**
   * Merges the changes {@code from <= position < to} into this node. Returns the nodes that replace
   * it, in order and of the same height.
   */
  List<TreeNode> with(SortedChanges sortedChanges, int from, int to);

  /** Joins this node with the next one of the same height. */
  TreeNode join(TreeNode next);

  /**
   * The position of a key in an ascending array; the result is that of {@link Arrays#binarySearch}.
   */
  static int search(byte[][] keys, byte[] key) {
    return Arrays.binarySearch(keys, key, Arrays::compareUnsigned);
  }

  /**
   * Divides so many children or pairs into equal parts of at most {@link #WIDTH}; returns the
   * bounds of the parts.
   */
  static int[] cuts(int size) {
    int pieces = (size + WIDTH - 1) / WIDTH;
    int[] cuts = new int[pieces + 1];
    for (int piece = 1; piece <= pieces; piece++) {
      cuts[piece] = (int) ((long) size * piece / pieces);
    }
    return cuts;
  }
}
