package dev.kvorum.kvnode.peer;

/**
 * A process that this node has refused, because it runs on a copy of another node's disk. It
 * travels as JSON in the node's overview.
 *
 * @param node the id on that disk
 * @param address where the refused process listens
 * @param original where another process with that id has answered meanwhile; empty if none has
 */
public record RefusedCopy(long node, String address, String original) {

  public boolean isClone() {
    return !original.isEmpty();
  }
}
