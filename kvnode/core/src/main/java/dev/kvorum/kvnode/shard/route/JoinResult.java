package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.result.Outcome;

/** How a request has fared that asked for a place in the line of a key. */
public sealed interface JoinResult permits LinePlace, JoinResult.Refused {

  record Refused(Outcome.Refusal why) implements JoinResult {}
}
