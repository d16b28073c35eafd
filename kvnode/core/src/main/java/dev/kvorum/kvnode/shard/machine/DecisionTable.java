package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.entry.KeptOutcomes;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.format.AttemptCodec;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The decisions of the attempts whose home is this shard, and its {@link Fences}, as part of the
 * replicated state. It is held in memory, and each change is also in the engine's batch.
 */
public final class DecisionTable implements ShardTable {
  private static final byte FORMAT = 1;

  /** The heap of a decision, without its outcomes and tickets. */
  static final int BYTES = 256;

  /** The heap of an outcome, and of a ticket. */
  static final int ITEM_BYTES = 72;

  private final Map<AttemptId, Outcome.Decided> decisions = new ConcurrentHashMap<>();
  private final Fences fences = new Fences();
  private long heapBytes;

  /** Any thread. */
  public Map<AttemptId, Outcome.Decided> decisions() {
    return Collections.unmodifiableMap(decisions);
  }

  /** The tickets of those attempts that are among some decisions. */
  public static Map<AttemptId, Tickets> ticketsOf(
      Map<AttemptId, Outcome.Decided> decisions, List<AttemptId> attempts) {
    Map<AttemptId, Tickets> found = new TreeMap<>();
    for (AttemptId attempt : attempts) {
      Optional.ofNullable(decisions.get(attempt))
          .ifPresent(decided -> found.put(attempt, decided.tickets()));
    }
    return found;
  }

  public Fences fences() {
    return fences;
  }

  /** Empty if the attempt is still to be decided. */
  Optional<Outcome.OfStep> find(AttemptId attempt) {
    return Optional.<Outcome.OfStep>ofNullable(decisions.get(attempt))
        .or(
            () ->
                fences
                    .of(attempt.node())
                    .filter(fence -> attempt.number() <= fence)
                    .map(Outcome.Forgotten::new));
  }

  long heapBytes() {
    return heapBytes;
  }

  /** The attempt has no decision yet. */
  void add(AttemptId attempt, Outcome.Decided decided, Batch batch) {
    batch.putTemporary(EngineKeys.decision(attempt), encode(attempt, decided));
    remember(attempt, decided);
  }

  void forget(List<AttemptId> attempts, Batch batch) {
    Map<Long, Long> highest = new TreeMap<>();
    for (AttemptId attempt : attempts) {
      highest.merge(attempt.node(), attempt.number(), Math::max);
      if (remove(attempt)) {
        batch.delete(EngineKeys.decision(attempt));
      }
    }
    raiseFences(highest, batch);
  }

  @Override
  public void reload(Engine engine, HashRange own) {
    decisions.clear();
    heapBytes = 0;
    EngineKeys.forEach(engine, RowKind.DECISION.keysOf(own), row -> load(row.value()));
  }

  /** A decision goes to the side of its home hash. */
  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {
    decisions.keySet().stream()
        .filter(attempt -> !kept.contains(attempt.homeHash()))
        .toList()
        .forEach(this::remove);
  }

  @Override
  public void absorb(Merge merge, Batch batch) {
    DecisionTable donor = merge.ofDonor(DecisionTable.class);
    donor.decisions.forEach(
        (attempt, decided) -> batch.put(EngineKeys.decision(attempt), encode(attempt, decided)));
    donor.decisions.forEach(this::remember);
  }

  private void raiseFences(Map<Long, Long> byNode, Batch batch) {
    byNode.forEach((node, number) -> fences.raise(node, number, batch));
  }

  private void remember(AttemptId attempt, Outcome.Decided decided) {
    decisions.put(attempt, decided);
    heapBytes += heapBytes(decided);
  }

  private boolean remove(AttemptId attempt) {
    Outcome.Decided removed = decisions.remove(attempt);
    heapBytes -= removed == null ? 0 : heapBytes(removed);
    return removed != null;
  }

  private static long heapBytes(Outcome.Decided decided) {
    long outcomes = decided.outcome().map(judged -> judged.operations().size()).orElse(0);
    return BYTES + ITEM_BYTES * (outcomes + decided.tickets().size());
  }

  /** Little-endian: u8 format, the attempt, u8 1 and the outcome if it has one, the tickets. */
  private static byte[] encode(AttemptId attempt, Outcome.Decided decided) {
    WireBuffer out = AttemptCodec.attempt(attempt, new WireBuffer().u8(FORMAT));
    out.u8(decided.outcome().isPresent() ? 1 : 0);
    decided.outcome().ifPresent(outcome -> KeptOutcomes.encode(outcome, out));
    return StepCodec.tickets(decided.tickets(), out).done();
  }

  private void load(byte[] row) {
    Map.Entry<AttemptId, Outcome.Decided> found =
        WireBuffer.read(
            row,
            "a decision",
            FORMAT,
            in ->
                Map.entry(
                    AttemptCodec.attempt(in),
                    new Outcome.Decided(outcome(in), StepCodec.tickets(in))));
    remember(found.getKey(), found.getValue());
  }

  private static Optional<Outcome.OfTransaction> outcome(ByteBuffer in) {
    return WireBuffer.flag(in)
        ? Optional.of((Outcome.OfTransaction) KeptOutcomes.decode(in))
        : Optional.empty();
  }
}
