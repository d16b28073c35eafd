package dev.kvorum.kvnode.sim.mutants;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Optional;

/** The changes of the {@link Mutant}s that break comparisons of replicas. */
public final class ComparisonMutations {
  private static final String SELF = "sim.mutants.ComparisonMutations";

  private ComparisonMutations() {}

  static Mutation lateView() {
    var type = MethodTypeDesc.of(Mutation.type("engine.View"), Mutation.type("engine.Engine"));
    return Mutation.replaces(
        "compare.ComparisonView",
        "applied",
        "engine.Engine.view",
        (code, _) -> code.invokestatic(Mutation.type(SELF), "viewAtFirstRead", type));
  }

  static Mutation foreignRows() {
    return Mutation.replaces(
        "compare.ComparedPage",
        "scan",
        "shard.machine.format.RowKind.belongsTo",
        (code, _) -> code.pop2().iconst_1());
  }

  static Mutation silenceAsEqual() {
    var type =
        MethodTypeDesc.of(
            Mutation.type("meta.shards.ShardComparison"),
            ConstantDescs.CD_long,
            ConstantDescs.CD_long);
    return new Mutation(
        "meta.shards.ShardComparison",
        "failed",
        new Mutation.Change.Body(
            code ->
                code.lload(1).lload(3).invokestatic(Mutation.type(SELF), "equal", type).areturn()));
  }

  public static ShardComparison equal(long round, long atMillis) {
    return ShardComparison.of(round, atMillis, List.of(), List.of());
  }

  public static View viewAtFirstRead(Engine engine) {
    return new View() {
      private View taken;

      private View view() {
        if (taken == null) {
          taken = engine.view();
        }
        return taken;
      }

      @Override
      public long appliedIndex() {
        return view().appliedIndex();
      }

      @Override
      public Optional<byte[]> get(byte[] key) {
        return view().get(key);
      }

      @Override
      public Cursor scan(KeyRange range, Direction direction) {
        return view().scan(range, direction);
      }

      @Override
      public void close() {
        Optional.ofNullable(taken).ifPresent(View::close);
      }
    };
  }
}
