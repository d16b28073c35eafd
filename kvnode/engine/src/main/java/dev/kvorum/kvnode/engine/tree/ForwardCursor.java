package dev.kvorum.kvnode.engine.tree;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Scans a tree in key order, leaf by leaf. It finds each next leaf from the root, because links
 * between leaves would break when nodes are copied.
 */
final class ForwardCursor implements Cursor {

  private final TreeNode root;
  private final KeyRange range;
  private Optional<LeafNode> leaf;
  private int position;

  ForwardCursor(TreeNode root, KeyRange range) {
    this.root = root;
    this.range = range;
    go(root.atOrAfter(range.start()));
  }

  @Override
  public boolean hasNext() {
    return leaf.isPresent() && range.contains(leaf.get().keys()[position]);
  }

  @Override
  public KeyValue next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    LeafNode here = leaf.get();
    KeyValue pair = new KeyValue(here.keys()[position], here.values()[position]);
    position++;
    if (position == here.size()) {
      go(root.atOrAfter(KeyRange.successor(pair.key())));
    }
    return pair;
  }

  @Override
  public void close() {}

  private void go(Optional<TreePosition> spot) {
    leaf = spot.map(TreePosition::leaf);
    position = spot.map(TreePosition::position).orElse(0);
  }
}
