package dev.kvorum.kvnode.sim.mutants;

import java.lang.constant.MethodTypeDesc;

/** The changes of the {@link Mutant}s that break the sharing of a node among users. */
final class SharingMutations {

  private static final String POOL = "fair.FairPool";

  private SharingMutations() {}

  /** A pool that sees only one tenant serves its waiters in the order of their arrival. */
  static Mutation[] orderOfArrival() {
    var type = MethodTypeDesc.of(Mutation.type("access.Tenant"));
    var oneTenant =
        new Mutation.Change.Body(
            code ->
                code.invokestatic(Mutation.type("sim.mutants.BrokenCode"), "oneTenant", type)
                    .areturn());
    return new Mutation[] {
      new Mutation("fair.Requester", "tenant", oneTenant),
      Mutation.returns(POOL, "tryTakeOfReserve", false)
    };
  }

  static Mutation noReserveOfRecords() {
    return Mutation.returns("shard.replica.context.NodePressure", "isShortOfRecords", false);
  }

  static Mutation staysInLine() {
    return Mutation.skips(POOL, "reserve", POOL + "$Turn.close", _ -> {});
  }
}
