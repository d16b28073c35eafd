package dev.kvorum.kvnode.engine.tree;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * An immutable ordered map: a B+tree whose nodes are shared between its versions.
 *
 * <p>A batch is merged in one pass from the root, which copies every changed node once.
 */
public record Tree(TreeNode root) {

  public static final Tree EMPTY = new Tree(LeafNode.EMPTY);

  public Optional<byte[]> get(byte[] key) {
    return root.leafOf(key).get(key);
  }

  public Cursor scan(KeyRange range, Direction direction) {
    return switch (direction) {
      case FORWARD -> new ForwardCursor(root, range);
      case REVERSE -> new ReverseCursor(root, range);
    };
  }

  public Tree with(SortedChanges sortedChanges) {
    if (sortedChanges.size() == 0) {
      return this;
    }
    List<TreeNode> level = root.with(sortedChanges, 0, sortedChanges.size());
    while (level.size() > 1) {
      BranchBuilder branchBuilder = new BranchBuilder(level.size());
      branchBuilder.add(level);
      level = branchBuilder.branches();
    }
    return level.isEmpty() ? EMPTY : new Tree(withoutIdleBranches(level.getFirst()));
  }

  private static TreeNode withoutIdleBranches(TreeNode top) {
    TreeNode root = top;
    while (root instanceof BranchNode(byte[][] _, TreeNode[] children) && children.length == 1) {
      root = children[0];
    }
    return root;
  }
}
