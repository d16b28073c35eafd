package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.WalOptions;
import java.util.function.LongFunction;

/**
 * What a node may take of its process and its volume.
 *
 * @param wal the sizes of the log, by the size of the volume
 */
public record NodeResources(NodeThreads threads, HeapBudget heap, LongFunction<WalOptions> wal) {

  /** For the node that the process is for. */
  public static NodeResources ofProcess() {
    return new NodeResources(new NodeThreads(), HeapBudget.ofThisJvm(), WalOptions::ofVolume);
  }
}
