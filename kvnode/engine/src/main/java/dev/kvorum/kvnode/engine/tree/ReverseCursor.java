package dev.kvorum.kvnode.engine.tree;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import java.util.NoSuchElementException;
import java.util.Optional;

/** Scans a tree in reverse key order, leaf by leaf, from the end of a range. */
final class ReverseCursor implements Cursor {

  private final TreeNode root;
  private final KeyRange range;
  private Optional<LeafNode> leaf;
  private int position;

  ReverseCursor(TreeNode root, KeyRange range) {
    this.root = root;
    this.range = range;
    go(range.openEnded() ? root.last() : root.below(range.end()));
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
    if (position == 0) {
      go(root.below(pair.key()));
    } else {
      position--;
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
