package dev.kvorum.kvnode.process;

import java.util.List;
import java.util.stream.Stream;

/** The releases, with the data in {@code src/test/resources/released}. */
enum Release {
  FIRST("c50bb3f", 1, "default"),
  SECOND("1c60a9d5", 2, "default", "lmdb", "leveldb", "memory", "sessions"),
  THIRD("60c6fa65", 3, "default", "lmdb", "leveldb", "memory", "sessions", "carts", "restored"),
  FOURTH(
      "c10699a1",
      4,
      "default",
      "lmdb",
      "leveldb",
      "memory",
      "sessions",
      "carts",
      "restored",
      "feed"),
  FIFTH("5ad8f53f", 5, FOURTH.backedUp.toArray(String[]::new)),
  SIXTH(
      "a8b12581",
      6,
      Stream.concat(FIFTH.backedUp.stream(), Stream.of("merged")).toArray(String[]::new)),
  SEVENTH("ccadd8196", 7, SIXTH.backedUp.toArray(String[]::new));

  final String folder;
  final int level;
  final List<String> backedUp;

  Release(String commit, int level, String... backedUp) {
    folder = "/released/" + commit;
    this.level = level;
    this.backedUp = List.of(backedUp);
  }
}
