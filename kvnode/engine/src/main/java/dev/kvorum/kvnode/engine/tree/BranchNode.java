package dev.kvorum.kvnode.engine.tree;

import java.util.List;
import java.util.Optional;

/**
 * Up to {@link TreeNode#WIDTH} children in key order; {@code firsts} has the smallest key of each.
 */
record BranchNode(byte[][] firsts, TreeNode[] children) implements TreeNode {

  @Override
  public int size() {
    return children.length;
  }

  @Override
  public byte[] first() {
    return firsts[0];
  }

  @Override
  public Optional<TreePosition> atOrAfter(byte[] key) {
    int child = childOf(key);
    Optional<TreePosition> spot = children[child].atOrAfter(key);
    return spot.isEmpty() && child + 1 < children.length
        ? children[child + 1].atOrAfter(key)
        : spot;
  }

  @Override
  public Optional<TreePosition> below(byte[] key) {
    int child = childOf(key);
    Optional<TreePosition> spot = children[child].below(key);
    return spot.isEmpty() && child > 0 ? children[child - 1].last() : spot;
  }

  @Override
  public Optional<TreePosition> last() {
    return children[children.length - 1].last();
  }

  @Override
  public LeafNode leafOf(byte[] key) {
    return children[childOf(key)].leafOf(key);
  }

  @Override
  public List<TreeNode> with(SortedChanges sortedChanges, int from, int to) {
    BranchBuilder branchBuilder = new BranchBuilder(children.length);
    int next = from;
    int kept = 0;
    while (next < to) {
      int child = childOf(sortedChanges.key(next));
      int end =
          child + 1 < children.length
              ? sortedChanges.firstAtLeast(firsts[child + 1], next, to)
              : to;
      branchBuilder.keep(this, kept, child);
      branchBuilder.add(children[child].with(sortedChanges, next, end));
      kept = child + 1;
      next = end;
    }
    branchBuilder.keep(this, kept, children.length);
    return branchBuilder.branches();
  }

  @Override
  public TreeNode join(TreeNode next) {
    BranchBuilder branchBuilder = new BranchBuilder(size() + next.size());
    branchBuilder.keep(this, 0, size());
    branchBuilder.keep((BranchNode) next, 0, next.size());
    return branchBuilder.branches().getFirst();
  }

  /**
   * The last child whose smallest key is at or below this key, or the first child if there is none.
   */
  private int childOf(byte[] key) {
    int found = TreeNode.search(firsts, key);
    return found >= 0 ? found : Math.max(0, -found - 2);
  }
}
