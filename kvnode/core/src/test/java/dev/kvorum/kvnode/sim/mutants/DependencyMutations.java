package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/** The changes by which mutants break the record that one replica needs the keys of another. */
final class DependencyMutations {
  private static final String DEPENDENCIES = "shard.hosting.Dependencies";

  private DependencyMutations() {}

  static Mutation sweepsUnasked() {
    return Mutation.skips(
        "shard.hosting.KeyTransferWork",
        "mayBeSwept",
        "shard.hosting.LocalLineage.isNeeded",
        CodeBuilder::iconst_0);
  }

  static Mutation rebuildsUnasked() {
    return Mutation.returns(DEPENDENCIES, "isNeededAsParent", false);
  }

  static Mutation sendsBeforeTheRecord() {
    return Mutation.returns(DEPENDENCIES, "hasUnrecordedChild", false);
  }

  static Mutation mergesWithoutARecord() {
    return Mutation.returns("shard.hosting.LineageExecutor", "recordClaim", true);
  }

  static Mutation forgetsAtAStart() {
    MethodTypeDesc emptyMap = MethodTypeDesc.of(ConstantDescs.CD_Map);
    return Mutation.skips(
        DEPENDENCIES,
        "<init>",
        "log.Wal.dependencies",
        code -> code.invokestatic(ConstantDescs.CD_Map, "of", emptyMap, true));
  }

  static Mutation trustsASweptParent() {
    return Mutation.returns("shard.hosting.CheckedSource", "hasAllKeys", true);
  }
}
