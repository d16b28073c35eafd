package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.result.Outcome;

/**
 * How the step of a transaction has ended.
 *
 * @param hadLostCopy whether the answer to a copy was lost: that copy may be applied at any time
 */
public record StepResult(Outcome.OfWrite outcome, boolean hadLostCopy) {}
