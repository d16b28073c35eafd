package dev.kvorum.kvnode.engine.tree;

/** The position of a pair in a tree. */
record TreePosition(LeafNode leaf, int position) {}
