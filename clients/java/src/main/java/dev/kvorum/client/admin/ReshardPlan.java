package dev.kvorum.client.admin;

/**
 * What it takes to give a keyspace another number of shards: {@code GET
 * /admin/keyspaces/NAME/reshard-plan}.
 *
 * @param shardsAtMost the keyspace has no more shards than this on the way
 */
public record ReshardPlan(int splits, int merges, int shardsAtMost) {

  ReshardPlan(JsonMembers json) {
    this(json.intValue("splits"), json.intValue("merges"), json.intValue("shardsAtMost"));
  }
}
