package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What meta knows of the replicas of fenced shards (safety rule D7).
 *
 * @param survivors stay until their keyspace has no fenced shard any more
 * @param sources at most one for each fenced shard; one without a source goes on empty
 */
public record Recoveries(List<Survivor> survivors, List<Source> sources) {

  public static final Recoveries NONE = new Recoveries(List.of(), List.of());

  /**
   * The survivor from which the successor of a fenced shard gets its keys.
   *
   * @param index of the last entry in the survivor's log
   */
  public record Source(long shard, long replica, long index) {}

  public Recoveries {
    survivors = List.copyOf(survivors);
    sources = List.copyOf(sources);
  }

  public Optional<Survivor> survivor(long replica) {
    return survivors.stream().filter(each -> each.replica() == replica).findFirst();
  }

  public List<Survivor> survivorsOf(Keyspace keyspace) {
    return survivors.stream().filter(each -> each.keyspace() == keyspace.id()).toList();
  }

  public List<Survivor> survivorsOn(long node) {
    return survivors.stream().filter(each -> each.node() == node).toList();
  }

  public Optional<Source> sourceOf(ShardDescriptor fenced) {
    return sources.stream().filter(each -> each.shard() == fenced.id()).findFirst();
  }

  public Set<Long> replicasChosenFor(List<ShardDescriptor> fenced) {
    return fenced.stream()
        .flatMap(shard -> sourceOf(shard).stream())
        .map(Source::replica)
        .collect(Collectors.toSet());
  }

  public Survivor survivorOf(Source source) {
    return survivor(source.replica()).orElseThrow();
  }

  Recoveries with(List<Survivor> more) {
    return new Recoveries(Stream.concat(survivors.stream(), more.stream()).toList(), sources);
  }

  Recoveries with(Source source) {
    return new Recoveries(survivors, Stream.concat(sources.stream(), Stream.of(source)).toList());
  }

  Recoveries withoutSourcesOf(List<ShardDescriptor> fenced) {
    List<Source> dropped = fenced.stream().flatMap(shard -> sourceOf(shard).stream()).toList();
    return new Recoveries(
        survivors, sources.stream().filter(each -> !dropped.contains(each)).toList());
  }

  /** Without what the fenced shards of a state no longer need. */
  Recoveries neededIn(ClusterState state) {
    return new Recoveries(
        survivors.stream().filter(each -> hasFencedShards(state, each.keyspace())).toList(),
        sources.stream()
            .filter(each -> state.shard(each.shard()).isPresent())
            .filter(each -> hasFencedShards(state, survivorOf(each).keyspace()))
            .toList());
  }

  private static boolean hasFencedShards(ClusterState state, long keyspace) {
    return state
        .keyspace(keyspace)
        .filter(found -> !state.fencedShardsOf(found.name()).isEmpty())
        .isPresent();
  }
}
