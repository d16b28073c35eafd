package dev.kvorum.kvnode.engine.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects nodes of the same height and groups them into the branches above them. */
final class BranchBuilder {

  private byte[][] firsts;
  private TreeNode[] nodes;
  private int size;
  private boolean lastIsNarrow;

  BranchBuilder(int expected) {
    firsts = new byte[expected][];
    nodes = new TreeNode[expected];
  }

  /** Adds unchanged children of a branch. */
  void keep(BranchNode branchNode, int from, int to) {
    int start = from;
    if (lastIsNarrow && from < to) {
      add(branchNode.children()[start++]);
    }
    ensureRoom(to - start);
    System.arraycopy(branchNode.firsts(), start, firsts, size, to - start);
    System.arraycopy(branchNode.children(), start, nodes, size, to - start);
    size += to - start;
    lastIsNarrow &= start == to;
  }

  void add(List<TreeNode> changed) {
    changed.forEach(this::add);
  }

  /** Builds the branches above the nodes; none if there are no nodes. */
  List<TreeNode> branches() {
    if (size == nodes.length && size <= TreeNode.WIDTH) {
      return List.of(new BranchNode(firsts, nodes));
    }
    int[] cuts = TreeNode.cuts(size);
    List<TreeNode> branches = new ArrayList<>(cuts.length);
    for (int piece = 1; piece < cuts.length; piece++) {
      branches.add(
          new BranchNode(
              Arrays.copyOfRange(firsts, cuts[piece - 1], cuts[piece]),
              Arrays.copyOfRange(nodes, cuts[piece - 1], cuts[piece])));
    }
    return branches;
  }

  private void add(TreeNode treeNode) {
    boolean narrow = treeNode.size() < TreeNode.NARROW;
    if (size > 0
        && (narrow || lastIsNarrow)
        && nodes[size - 1].size() + treeNode.size() <= TreeNode.WIDTH) {
      nodes[size - 1] = nodes[size - 1].join(treeNode);
      lastIsNarrow = nodes[size - 1].size() < TreeNode.NARROW;
      return;
    }
    ensureRoom(1);
    firsts[size] = treeNode.first();
    nodes[size++] = treeNode;
    lastIsNarrow = narrow;
  }

  private void ensureRoom(int more) {
    if (size + more > nodes.length) {
      int room = Math.max(size + more, nodes.length * 2);
      firsts = Arrays.copyOf(firsts, room);
      nodes = Arrays.copyOf(nodes, room);
    }
  }
}
